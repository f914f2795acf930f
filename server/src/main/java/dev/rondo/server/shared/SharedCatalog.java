package dev.rondo.server.shared;

/** A catalog that all nodes of a cluster keep the same. Any thread may use it. */
public interface SharedCatalog {
  /** Distinguishes one state of the catalog from another. */
  String digest();

  /** The catalog as it is to be shown to other nodes. */
  byte[] bytes();

  /**
   * Takes over what another node knows and this one does not; on disk when this returns.
   *
   * @throws IllegalArgumentException when the bytes are no catalog
   */
  void merge(byte[] theirs);
}
