package dev.rondo.cluster.placement.lease;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.key.Slots;
import java.nio.BufferUnderflowException;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Encodes a set of slots as runs, because a node's slots are mostly consecutive. Each run is two
 * {@link Varint}s: the gap since the previous run, and its length.
 */
final class SlotRuns {
  /** A gap and a length take 3 bytes each at most. */
  private static final int MAX_RUN_BYTES = 6;

  private SlotRuns() {}

  /** The first slot after {@code first} that has other replicas; at most {@code limit}. */
  static int endOfSameReplicas(int first, int limit, IntFunction<List<NodeId>> replicas) {
    List<NodeId> same = replicas.apply(first);
    int end = first + 1;
    while (end < limit && replicas.apply(end).equals(same)) {
      end++;
    }
    return end;
  }

  static byte[] encode(BitSet slots) {
    int runs = 0;
    for (int first = slots.nextSetBit(0);
        first >= 0;
        first = slots.nextSetBit(slots.nextClearBit(first))) {
      runs++;
    }
    ByteCursor into = ByteCursor.allocate(runs * MAX_RUN_BYTES);
    int end = 0;
    for (int first = slots.nextSetBit(0); first >= 0; first = slots.nextSetBit(end)) {
      Varint.write(first - end, into);
      end = slots.nextClearBit(first);
      Varint.write(end - first, into);
    }
    return into.written();
  }

  /**
   * Decodes a set of slots.
   *
   * @throws IllegalArgumentException if the bytes cannot be decoded
   */
  static BitSet decode(byte[] bytes) {
    BitSet slots = new BitSet(Slots.COUNT);
    ByteCursor from = ByteCursor.wrap(bytes);
    long end = 0;
    try {
      while (from.hasRemaining()) {
        long first = end + Varint.read(from);
        end = first + Varint.read(from);
        if (first < 0 || end <= first || end > Slots.COUNT) {
          throw new IllegalArgumentException("no slots " + first + " to " + end);
        }
        slots.set((int) first, (int) end);
      }
    } catch (BufferUnderflowException | StoreException e) {
      throw new IllegalArgumentException("a set of slots is cut off", e);
    }
    return slots;
  }
}
