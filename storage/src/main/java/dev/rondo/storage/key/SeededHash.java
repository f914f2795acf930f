package dev.rondo.storage.key;

import dev.rondo.storage.bytes.SplitMix;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A hash of a key's bytes that clients cannot predict. A key remembers its last one, because a
 * request looks its row up three times. Thread-safe.
 */
public final class SeededHash {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final long seed;
  private final long secret;

  /** Tells this function's results from those of another seed; never 0. */
  private final int tag;

  /**
   * @param seed a random number that clients do not know
   */
  public SeededHash(long seed) {
    this.seed = SplitMix.mix(seed);
    this.secret = SplitMix.mix(this.seed);
    this.tag = (int) SplitMix.mix(secret) | 1;
  }

  /** The hash of a key, whatever its database. */
  public int of(Key key) {
    long known = key.seededHash();
    if ((int) known != tag) {
      known = (long) of(key.bytes()) << Integer.SIZE | Integer.toUnsignedLong(tag);
      key.seededHash(known);
    }
    return (int) (known >>> Integer.SIZE);
  }

  /** One multiplication for 16 bytes, as in wyhash; a secret in each factor. */
  private int of(byte[] key) {
    long hash = seed;
    int length = key.length;
    for (int at = 0; at < length - 2 * Long.BYTES; at += 2 * Long.BYTES) {
      hash = fold(word(key, at) ^ secret, word(key, at + Long.BYTES) ^ hash);
    }
    long first = 0;
    long last = 0;
    if (length >= Long.BYTES) {
      first = word(key, Math.max(0, length - 2 * Long.BYTES));
      last = word(key, length - Long.BYTES);
    } else {
      for (byte each : key) {
        last = last << Byte.SIZE | (each & 0xFF);
      }
    }
    return (int) (fold(fold(first ^ secret, last ^ hash) ^ length, seed) >>> Integer.SIZE);
  }

  private static long word(byte[] bytes, int at) {
    return (long) WORDS.get(bytes, at);
  }

  /** Both halves of the unsigned product; the signed one is the same for negated factors. */
  private static long fold(long one, long other) {
    long high = Math.multiplyHigh(one, other) + (one >> 63 & other) + (other >> 63 & one);
    return high ^ (one * other);
  }
}
