package dev.rondo.cluster.placement.share;

/**
 * How long work waits in a node. Each figure is the longest wait of a probe in a window of half a
 * second.
 *
 * @param latestMillis of the last window
 * @param usualMillis the median of the last windows, which a single pause does not raise
 * @param cause of the usual delay
 */
public record Delay(int latestMillis, int usualMillis, Cause cause) {
  /** From this delay on, clients notice additional work. */
  public static final int CONGESTED_MILLIS = 5;

  static final Delay NONE = new Delay(0, 0, Cause.CPU);

  /** What a probe has waited for. */
  public enum Cause {
    /** The timer was late: the process lacks CPU time, or pauses. */
    CPU,
    EVENT_LOOP,
    /** The threads that read the disk, or a write to the commit log. */
    DISK
  }
}
