package dev.rondo.storage.entry;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.version.VectorClock;

/** Encodes and decodes the vector clock of a row. */
final class ClockCodec {
  private static final long[] NO_OTHER_ACTORS = {};

  private ClockCodec() {}

  static int sizeOf(VectorClock clock) {
    int size = Varint.sizeOf(clock.size());
    for (int i = 0; i < clock.size(); i++) {
      size += 8 + Varint.sizeOf(clock.counter(i));
    }
    return size;
  }

  static void encode(VectorClock clock, ByteCursor into) {
    Varint.write(clock.size(), into);
    for (int i = 0; i < clock.size(); i++) {
      into.putLong(clock.actor(i));
      Varint.write(clock.counter(i), into);
    }
  }

  static VectorClock decode(ByteCursor from) {
    int size = Varint.readCount(from, 9);
    if (size == 0) {
      return VectorClock.EMPTY;
    }
    long firstActor = from.getLong();
    long firstCounter = Varint.read(from);
    long[] others = size == 1 ? NO_OTHER_ACTORS : new long[2 * (size - 1)];
    for (int i = 0; i < others.length; i += 2) {
      others[i] = from.getLong();
      others[i + 1] = Varint.read(from);
    }
    return VectorClock.of(firstActor, firstCounter, others);
  }

  /** Passes over a clock if it has the same actors as another; otherwise returns false. */
  static boolean skipActorsOf(VectorClock other, ByteCursor from) {
    if (Varint.read(from) != other.size()) {
      return false;
    }
    for (int i = 0; i < other.size(); i++) {
      if (from.getLong() != other.actor(i) || Varint.read(from) <= 0) {
        return false;
      }
    }
    return true;
  }
}
