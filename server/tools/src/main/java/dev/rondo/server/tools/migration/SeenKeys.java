package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.rdb.Crc64;
import dev.rondo.storage.key.Key;
import java.util.Arrays;

/**
 * The keys that the source has had, as 64-bit hashes in an open-addressing table. With {@code
 * --replace}, they tell a key that the source has deleted from one that it never had. An export to
 * a file uses them to write no key twice. Not thread-safe.
 */
final class SeenKeys {
  /** 64 MB. */
  private static final int DEFAULT_SLOTS = 1 << 23;

  /** The largest power of two that an array can have. */
  static final int MOST_SLOTS = 1 << 30;

  private final int maxSlots;
  private long[] slots = new long[1 << 10];
  private int size;

  SeenKeys() {
    this(DEFAULT_SLOTS);
  }

  SeenKeys(int maxSlots) {
    this.maxSlots = maxSlots;
  }

  /** Returns false if there is no room for the key. */
  boolean add(Key key) {
    long hash = hashOf(key);
    if (slots[indexOf(hash)] == hash) {
      return true;
    }
    if (size >= slots.length / 4 * 3) {
      if (slots.length == maxSlots) {
        return false;
      }
      long[] old = slots;
      slots = new long[2 * old.length];
      Arrays.stream(old).filter(each -> each != 0).forEach(each -> slots[indexOf(each)] = each);
    }
    slots[indexOf(hash)] = hash;
    size++;
    return true;
  }

  boolean contains(Key key) {
    return slots[indexOf(hashOf(key))] != 0;
  }

  /** The slot that has a hash, or the free one where it belongs. */
  private int indexOf(long hash) {
    int index = (int) (hash >>> 32) & (slots.length - 1);
    while (slots[index] != 0 && slots[index] != hash) {
      index = (index + 1) & (slots.length - 1);
    }
    return index;
  }

  /** Never 0, which stands for a free slot. */
  private static long hashOf(Key key) {
    long start = Crc64.continued(-1, new byte[] {(byte) key.database()}, 0, 1);
    return Crc64.continued(start, key.bytes(), 0, key.bytes().length) | 1;
  }
}
