package dev.rondo.storage.entry;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Sorts the indexes of a collection's elements by value, and then by key: the order of a sorted
 * set.
 */
final class ValueOrder {
  private ValueOrder() {}

  /** Computes the order from scratch, in O(n log n). */
  static int[] of(ArrayElements elements) {
    return sorted(IntStream.range(0, elements.size()), elements);
  }

  /**
   * The order after some edits from the one before, in O(n + k log n) for k edits: the elements
   * that were not edited stay in their order, at new places.
   */
  static int[] after(ElementEdits edits, ArrayElements before, int[] order, ArrayElements after) {
    BitSet gone = new BitSet(before.size());
    BitSet put = new BitSet(after.size());
    for (ElementEdits.Edit edit : edits.ascending()) {
      int old = before.indexOf(edit.key());
      if (old >= 0) {
        gone.set(old);
      }
      if (edit.value() != null) {
        put.set(after.indexOf(edit.key()));
      }
    }
    int[] newPlaces = newPlaces(before.size(), gone, put);
    int[] kept = new int[order.length - gone.cardinality()];
    int next = 0;
    for (int place : order) {
      if (!gone.get(place)) {
        kept[next++] = newPlaces[place];
      }
    }
    return merged(kept, sorted(put.stream(), after), after);
  }

  /** The new index of each element; undefined for removed ones. */
  private static int[] newPlaces(int size, BitSet gone, BitSet put) {
    int[] places = new int[size];
    int next = 0;
    for (int i = 0; i < size; i++) {
      if (!gone.get(i)) {
        next = put.nextClearBit(next);
        places[i] = next++;
      }
    }
    return places;
  }

  private static int[] sorted(IntStream places, ArrayElements elements) {
    return places
        .boxed()
        .sorted(Comparator.comparing(elements::value, Arrays::compareUnsigned))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  /** Searches the rank of each new element, so that most others are not read. */
  private static int[] merged(int[] kept, int[] put, ArrayElements elements) {
    int[] all = new int[kept.length + put.length];
    int from = 0;
    for (int i = 0; i < put.length; i++) {
      int to = rankAmong(kept, from, put[i], elements);
      System.arraycopy(kept, from, all, from + i, to - from);
      all[to + i] = put[i];
      from = to;
    }
    System.arraycopy(kept, from, all, from + put.length, kept.length - from);
    return all;
  }

  private static int rankAmong(int[] order, int from, int place, ArrayElements elements) {
    int low = from;
    int high = order.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isBefore(order[middle], place, elements)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Places ascend as keys do. */
  private static boolean isBefore(int place, int other, ArrayElements elements) {
    int order = Arrays.compareUnsigned(elements.value(place), elements.value(other));
    return order < 0 || (order == 0 && place < other);
  }
}
