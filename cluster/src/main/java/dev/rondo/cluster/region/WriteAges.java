package dev.rondo.cluster.region;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Knows when the oldest write of a log began, without a time for each write. It errs towards
 * earlier times. Not thread-safe.
 */
final class WriteAges {
  /** Later writes count as old as the last mark. */
  private static final int MAX_MARKS = 16_384;

  private static final long RESOLUTION_MILLIS = 250;

  /** No write before a position of the log, and after the mark before, began earlier. */
  private record Mark(long end, long millis) {}

  private final Deque<Mark> marks = new ArrayDeque<>();

  /**
   * Notes a write.
   *
   * @param end the position after it; not lower than any before
   */
  void add(long end, long beganMillis) {
    long millis = beganMillis;
    while (!marks.isEmpty()
        && (marks.size() == MAX_MARKS || marks.getLast().millis() + RESOLUTION_MILLIS > millis)) {
      millis = Math.min(millis, marks.removeLast().millis());
    }
    marks.add(new Mark(end, millis));
  }

  /** When the oldest write from a position on began; {@link Long#MAX_VALUE} without one. */
  long oldestMillis(long position) {
    while (!marks.isEmpty() && marks.getFirst().end() <= position) {
      marks.removeFirst();
    }
    return marks.isEmpty() ? Long.MAX_VALUE : marks.getFirst().millis();
  }
}
