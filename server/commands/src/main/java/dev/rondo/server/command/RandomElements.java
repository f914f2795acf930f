package dev.rondo.server.command;

import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.entry.WorkMemory;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Selects random elements. A positive count selects distinct ones; a negative count allows
 * repetition (Redis command page HRANDFIELD).
 */
public final class RandomElements {
  /**
   * The size limit of a selection with repetition, so that one small request cannot fill the
   * memory.
   */
  static final long MAX_REPEATED_BYTES = 64L << 20;

  private RandomElements() {}

  /** Reads the flag after a key and its count, with which each element is returned as a pair. */
  public static boolean asPairs(byte[][] arguments, long count, String flag) {
    boolean asPairs = new Arguments(arguments, 3).takeLast(flag);
    if (asPairs && Math.abs(count) > Long.MAX_VALUE / 2) {
      throw CommandException.outOfRange("value");
    }
    return asPairs;
  }

  /**
   * Picks random indexes below {@code size}; all of them, in order, if {@code count >= size}.
   *
   * @param weightBytes the approximate memory size of all elements
   * @throws CommandException if a negative count would exceed the size limit
   */
  public static int[] draw(long count, int size, long weightBytes, RandomGenerator random) {
    if (size == 0) {
      return new int[0];
    }
    if (count < 0) {
      if (-count > MAX_REPEATED_BYTES / Math.max(1, weightBytes / size)) {
        throw CommandException.limit(CommandException.outOfRange("value").reply());
      }
      return random.ints(-count, 0, size).toArray();
    }
    WorkMemory.current().addElements(Math.min(count, size), 0);
    return count >= size
        ? IntStream.range(0, size).toArray()
        : random.ints(0, size).distinct().limit(count).toArray();
  }
}
