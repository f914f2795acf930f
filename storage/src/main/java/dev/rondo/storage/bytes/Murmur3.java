package dev.rondo.storage.bytes;

import com.dynatrace.hash4j.hashing.Hasher32;
import com.dynatrace.hash4j.hashing.Hashing;

/**
 * MurmurHash3 x86_32 with seed 0. Part of the row key, so it never changes: see {@code
 * storage/FORMAT.md}.
 */
public final class Murmur3 {
  private static final Hasher32 HASHER = Hashing.murmur3_32();

  private Murmur3() {}

  public static int hash32(byte[] data) {
    return HASHER.hashBytesToInt(data);
  }
}
