package dev.rondo.server.command.hyperloglog;

import dev.rondo.storage.bytes.LittleEndian;

/**
 * The hash of an element: MurmurHash64A (Austin Appleby's public-domain definition) with Redis's
 * seed, read as little-endian on every machine.
 *
 * @param index the register that counts the element
 * @param run the number of trailing zeros in the rest of the hash, plus one
 */
record ElementHash(int index, int run) {
  private static final long SEED = 0xadc83b19L;
  private static final long M = 0xc6a4a7935bd1e995L;
  private static final int R = 47;

  static ElementHash of(byte[] element) {
    long hash = murmur(element);
    // A sentinel bit limits the length of the run.
    long rest = hash >>> Registers.INDEX_BITS | 1L << Registers.RUN_BITS;
    return new ElementHash(
        (int) hash & (Registers.COUNT - 1), Long.numberOfTrailingZeros(rest) + 1);
  }

  private static long murmur(byte[] data) {
    long hash = SEED ^ data.length * M;
    int blocks = data.length & ~7;
    for (int i = 0; i < blocks; i += 8) {
      long word = LittleEndian.unsigned(data, i, 8) * M;
      hash = (hash ^ (word ^ word >>> R) * M) * M;
    }
    if (blocks < data.length) {
      hash = (hash ^ LittleEndian.unsigned(data, blocks, data.length - blocks)) * M;
    }
    hash = (hash ^ hash >>> R) * M;
    return hash ^ hash >>> R;
  }
}
