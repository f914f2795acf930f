package dev.rondo.storage.compression;

/** Restores plain bodies. Never waits for the disk. */
public interface Decompressor {
  /** For a store without compressed bodies. */
  Decompressor NONE = (_, _) -> false;

  /**
   * Writes the plain body to the start of an array.
   *
   * @return false if it is corrupt, or its dictionary is gone because its row has changed since
   */
  boolean decompress(CompressedBody body, byte[] into);
}
