package dev.rondo.cluster.movement;

import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.storage.key.Slots;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * What a plan has fetched; see {@code cluster/RING.md}, "Fetched slots".
 *
 * @param epoch of the plan's phase MOVE
 */
record FetchedSlots(long epoch, BitSet slots, BodyFetch.Place bodies) {
  private static final byte WITHOUT_PLACE = 1;
  private static final byte WITH_PLACE = 2;
  private static final int HEAD_BYTES = 1 + Long.BYTES;
  private static final int PLACE_BYTES = 3 * Long.BYTES;

  FetchedSlots(long epoch, BitSet slots) {
    this(epoch, slots, BodyFetch.Place.START);
  }

  static FetchedSlots none(long epoch) {
    return new FetchedSlots(epoch, new BitSet());
  }

  /** The saved slots if they are of this epoch; otherwise none. */
  static FetchedSlots of(byte @Nullable [] saved, long epoch) {
    if (saved == null || saved.length < HEAD_BYTES) {
      return none(epoch);
    }
    ByteBuffer in = ByteBuffer.wrap(saved);
    byte version = in.get();
    boolean hasPlace = version == WITH_PLACE && saved.length >= HEAD_BYTES + PLACE_BYTES;
    if (in.getLong() != epoch || !(hasPlace || version == WITHOUT_PLACE)) {
      return none(epoch);
    }
    BodyFetch.Place place =
        hasPlace
            ? new BodyFetch.Place(in.getLong(), in.getLong(), in.getLong())
            : BodyFetch.Place.START;
    BitSet slots = BitSet.valueOf(in);
    return slots.length() > Slots.COUNT ? none(epoch) : new FetchedSlots(epoch, slots, place);
  }

  byte[] toBytes() {
    byte[] bits = slots.toByteArray();
    boolean hasPlace = !bodies.equals(BodyFetch.Place.START);
    ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + (hasPlace ? PLACE_BYTES : 0) + bits.length);
    out.put(hasPlace ? WITH_PLACE : WITHOUT_PLACE).putLong(epoch);
    if (hasPlace) {
      out.putLong(bodies.cursor()).putLong(bodies.bytesRead()).putLong(bodies.bytesInAll());
    }
    return out.put(bits).array();
  }

  boolean contains(SlotRun run) {
    return slots.nextClearBit(run.first()) > run.last();
  }

  FetchedSlots with(SlotRun run) {
    BitSet more = (BitSet) slots.clone();
    more.set(run.first(), run.last() + 1);
    return new FetchedSlots(epoch, more, bodies);
  }

  FetchedSlots with(BodyFetch.Place place) {
    return new FetchedSlots(epoch, slots, place);
  }
}
