package dev.rondo.storage.rocksdb;

import dev.rondo.storage.key.Slots;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The event up to which each slot is settled; see {@link
 * dev.rondo.storage.store.Store#settledUpTo}. On disk in the column family {@code meta}.
 */
final class SettledSlots {
  private final AtomicLongArray upTo = new AtomicLongArray(Slots.COUNT);

  long get(int slot) {
    return upTo.get(slot);
  }

  void set(int slot, long event) {
    upTo.set(slot, event);
  }

  /** Forgets all. */
  void clear() {
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      upTo.set(slot, 0);
    }
  }

  static byte[] encode(long event) {
    return ByteBuffer.allocate(Long.BYTES).putLong(event).array();
  }

  /** The highest of all. */
  long max() {
    long max = 0;
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      max = Math.max(max, upTo.get(slot));
    }
    return max;
  }
}
