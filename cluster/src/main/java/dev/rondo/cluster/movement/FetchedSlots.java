package dev.rondo.cluster.movement;

import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.storage.key.Slots;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The slots that were fetched by a plan, as bytes on the disk: version (1, is 1), epoch (8) of the
 * plan's phase MOVE, then a bit for each slot, the lowest first in each byte, up to the byte of the
 * highest slot that is set.
 */
record FetchedSlots(long epoch, BitSet slots) {
  private static final byte VERSION = 1;

  static FetchedSlots none(long epoch) {
    return new FetchedSlots(epoch, new BitSet());
  }

  /** The saved slots if they are of this epoch; otherwise none. */
  static FetchedSlots of(byte @Nullable [] saved, long epoch) {
    if (saved == null || saved.length < 9 || saved[0] != VERSION) {
      return none(epoch);
    }
    ByteBuffer in = ByteBuffer.wrap(saved, 1, saved.length - 1);
    if (in.getLong() != epoch) {
      return none(epoch);
    }
    BitSet slots = BitSet.valueOf(in);
    return slots.length() > Slots.COUNT ? none(epoch) : new FetchedSlots(epoch, slots);
  }

  byte[] toBytes() {
    byte[] bits = slots.toByteArray();
    return ByteBuffer.allocate(9 + bits.length).put(VERSION).putLong(epoch).put(bits).array();
  }

  boolean contains(SlotRun run) {
    return slots.nextClearBit(run.first()) > run.last();
  }

  void add(SlotRun run) {
    slots.set(run.first(), run.last() + 1);
  }
}
