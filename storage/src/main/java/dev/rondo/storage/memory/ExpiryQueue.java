package dev.rondo.storage.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The expiry index of rows that are not in the table yet. A short session expires here, and never
 * reaches the table. A binary heap in arrays of numbers, which the collector need not visit.
 * Thread-safe.
 */
final class ExpiryQueue {
  @GuardedBy("this")
  private long[] millis = new long[16];

  @GuardedBy("this")
  private int[] rowHashes = new int[16];

  @GuardedBy("this")
  private int size;

  /** A row's hash with its time in the index, in milliseconds since 1970. */
  record Place(long millis, int rowHash) {}

  synchronized void add(long atMillis, int rowHash) {
    if (size == millis.length) {
      millis = Arrays.copyOf(millis, 2 * size);
      rowHashes = Arrays.copyOf(rowHashes, 2 * size);
    }
    int hole = size++;
    while (hole > 0 && millis[(hole - 1) / 2] > atMillis) {
      hole = fill(hole, (hole - 1) / 2);
    }
    millis[hole] = atMillis;
    rowHashes[hole] = rowHash;
  }

  /** Removes and returns the earliest place before a time; null if there is none. */
  synchronized @Nullable Place take(long beforeMillis) {
    if (size == 0 || millis[0] >= beforeMillis) {
      return null;
    }
    Place first = new Place(millis[0], rowHashes[0]);
    int hole = 0;
    size--;
    for (int child = 1; child < size; child = 2 * hole + 1) {
      int earlier = child + 1 < size && millis[child + 1] < millis[child] ? child + 1 : child;
      if (millis[earlier] >= millis[size]) {
        break;
      }
      hole = fill(hole, earlier);
    }
    var _ = fill(hole, size);
    return first;
  }

  /** Moves a place into a hole, and returns the new hole. */
  @GuardedBy("this")
  private int fill(int hole, int from) {
    millis[hole] = millis[from];
    rowHashes[hole] = rowHashes[from];
    return from;
  }
}
