package dev.rondo.storage.compression;

/** Restores plain bodies. Never waits for the disk. */
public interface Decompressor {
  /**
   * Writes the plain body to the start of an array.
   *
   * @return false if it is corrupt, or its dictionary is gone because its row has changed since
   */
  boolean decompress(CompressedBody body, byte[] into);
}
