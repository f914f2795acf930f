package dev.rondo.cluster.repair.recovery;

/**
 * Whether a node that has started still waits for the members' answers to its rollback counters.
 * The wait is short, because nearly every start is an ordinary one; a later answer can still begin
 * a recovery. Times are monotonic.
 */
final class StartCheck {
  /** How long it waits for a live member, and for the first answer. */
  private static final long FIRST_MILLIS = 1000;

  /** How long it waits for the other answers: gossip may name a dead member as live. */
  static final long REST_MILLIS = 200;

  private final long startedMillis;
  private long endMillis = Long.MAX_VALUE;
  private boolean isOver;

  StartCheck(long nowMillis) {
    this.startedMillis = nowMillis;
  }

  /**
   * A node that is cut off does not wait for long, but it waits again when it meets a member.
   *
   * @param others how many other members the ring has
   * @param live how many of those are live
   * @param answered how many of those have answered
   */
  boolean waits(int others, int live, int answered, long nowMillis) {
    if (live > 0) {
      endMillis = Math.min(endMillis, nowMillis + (answered > 0 ? REST_MILLIS : FIRST_MILLIS));
    }
    isOver |= others == 0 || (live > 0 && (answered == live || nowMillis >= endMillis));
    return !isOver && (live > 0 || nowMillis - startedMillis < FIRST_MILLIS);
  }

  boolean isOver() {
    return isOver;
  }
}
