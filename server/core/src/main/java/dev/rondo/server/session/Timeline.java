package dev.rondo.server.session;

import dev.rondo.storage.Stage;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How long one request has spent in each {@link Stage}, in nanoseconds. The threads that work on
 * the request use it in turn. Where they overlap, as in a hedged read, a stage may get the wrong
 * share.
 */
@SuppressWarnings("EnumOrdinal") // an EnumMap would box each number
public final class Timeline {
  private static final int STAGES = Stage.values().length;

  private final LongSupplier nanoClock;
  private final long[] spent = new long[STAGES];

  /** Null while the time does not count. */
  private @Nullable Stage present;

  private long sinceNanos;
  private boolean hasRun;

  /** A timeline that begins with the first stage that is entered. */
  public Timeline(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Ends the present stage, and begins another. */
  public void enter(Stage next) {
    if (next != present) {
      enter(next, nanoClock.getAsLong());
    }
  }

  /** As {@link #enter(Stage)}, for a caller that has read the clock. */
  public void enter(Stage next, long nowNanos) {
    if (present != null) {
      spent[present.ordinal()] += Math.max(0, nowNanos - sinceNanos);
    }
    present = next;
    sinceNanos = nowNanos;
    hasRun |= next != Stage.QUEUE;
  }

  /** Moves time from the present stage to one in which another node has spent it. */
  public void move(Stage stage, long nanos) {
    spent[stage.ordinal()] += nanos;
    sinceNanos += nanos;
  }

  /** The request waits as its client has asked. Only the time from its next stage on counts. */
  public void suspend() {
    Arrays.fill(spent, 0);
    present = null;
  }

  /** Whether the request has left the queue, which one that is refused does not. */
  public boolean hasRun() {
    return hasRun;
  }

  /** The time in a stage, up to the beginning of the present one. */
  public long nanosIn(Stage stage) {
    return spent[stage.ordinal()];
  }

  /** The time up to the beginning of the present stage. */
  public long totalNanos() {
    long total = 0;
    for (long nanos : spent) {
      total += nanos;
    }
    return total;
  }
}
