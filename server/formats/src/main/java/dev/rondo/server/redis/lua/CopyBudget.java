package dev.rondo.server.redis.lua;

import java.util.function.LongConsumer;

/**
 * Counts the heap that one call of a Java function takes. A small table may refer to one long
 * string many times, and a short text may describe many values.
 */
public final class CopyBudget {
  /** About what a value takes, without the bytes of a string. */
  private static final int VALUE_BYTES = 32;

  private static final long STEP_BYTES = 256 << 10;

  private final LongConsumer check;
  private long bytes;
  private long checkedBytes;

  /**
   * @param check gets the total now and then, and throws if the script has to stop
   */
  CopyBudget(LongConsumer check) {
    this.check = check;
  }

  /** To be called before a value is made. */
  public void takeValue() {
    take(VALUE_BYTES);
  }

  /** To be called before {@code more} bytes are allocated. */
  public void take(long more) {
    bytes += more;
    if (bytes - checkedBytes > STEP_BYTES) {
      checkedBytes = bytes;
      check.accept(bytes);
    }
  }
}
