package dev.rondo.storage.compression;

import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.key.Key;

/**
 * Groups the values that probably compress alike. A kind is a hash of the key's prefix up to its
 * first colon, and of the magnitude of the value's size.
 */
public final class ValueKind {
  static final int COUNT = 1024;
  private static final int MAX_PREFIX_BYTES = 24;

  private ValueKind() {}

  /** Returns a number below {@link #COUNT}. */
  public static int of(Key key, int plainBytes) {
    byte[] name = key.bytes();
    int magnitude = Integer.numberOfLeadingZeros(plainBytes);
    long hash = magnitude;
    for (int i = 0; i < Math.min(name.length, MAX_PREFIX_BYTES); i++) {
      if (name[i] == ':') {
        return Math.floorMod(SplitMix.mix(hash), COUNT);
      }
      hash = 31 * hash + name[i];
    }
    return magnitude;
  }
}
