package dev.rondo.server.support.catalog;

/** A catalog that all nodes of a cluster keep the same. Any thread may use it. */
public interface SharedCatalog {
  /** A hash that identifies the catalog's state. */
  String digest();

  /** The catalog, encoded for other nodes. */
  byte[] bytes();

  /**
   * Merges another node's catalog; the result is on disk when this returns.
   *
   * @throws IllegalArgumentException if the bytes cannot be decoded
   */
  void merge(byte[] theirs);
}
