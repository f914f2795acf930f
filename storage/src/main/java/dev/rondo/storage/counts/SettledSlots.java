package dev.rondo.storage.counts;

import dev.rondo.storage.key.Slots;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The event up to which each slot is settled; see {@link
 * dev.rondo.storage.store.Store#settledUpTo}. On disk in the column family {@code meta}.
 */
public final class SettledSlots {
  private final AtomicLongArray upTo = new AtomicLongArray(Slots.COUNT);

  public long get(int slot) {
    return upTo.get(slot);
  }

  public void set(int slot, long event) {
    upTo.set(slot, event);
  }

  /** Forgets all. */
  public void clear() {
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      upTo.set(slot, 0);
    }
  }

  public static byte[] encode(long event) {
    return ByteBuffer.allocate(Long.BYTES).putLong(event).array();
  }

  /** The highest of all. */
  public long max() {
    long max = 0;
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      max = Math.max(max, upTo.get(slot));
    }
    return max;
  }
}
