package dev.rondo.cluster.placement.movement;

import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.storage.key.Slots;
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
    FieldReader in = new FieldReader(saved);
    int version = in.u8();
    boolean hasPlace = version == WITH_PLACE && saved.length >= HEAD_BYTES + PLACE_BYTES;
    if (in.i64() != epoch || !(hasPlace || version == WITHOUT_PLACE)) {
      return none(epoch);
    }
    BodyFetch.Place place =
        hasPlace ? new BodyFetch.Place(in.i64(), in.i64(), in.i64()) : BodyFetch.Place.START;
    BitSet slots = BitSet.valueOf(in.rest());
    return slots.length() > Slots.COUNT ? none(epoch) : new FetchedSlots(epoch, slots, place);
  }

  byte[] toBytes() {
    boolean hasPlace = !bodies.equals(BodyFetch.Place.START);
    FieldWriter out = new FieldWriter().u8(hasPlace ? WITH_PLACE : WITHOUT_PLACE).i64(epoch);
    if (hasPlace) {
      out.i64(bodies.cursor()).i64(bodies.bytesRead()).i64(bodies.bytesInAll());
    }
    return out.raw(slots.toByteArray()).done();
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
