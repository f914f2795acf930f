package dev.rondo.cluster.repair.recovery;

import java.util.BitSet;

/** How far a recovery has merged the copies of one other member. Times are monotonic. */
final class PeerMerge {
  private static final long RETRY_MILLIS = 1000;
  private static final long NEVER = Long.MAX_VALUE;

  private final BitSet merged = new BitSet();

  private long dueMillis = NEVER;
  private boolean isRunning;

  /**
   * The member has answered.
   *
   * @param drainedMillis from then on it has every message of this node's former run
   */
  void answered(long drainedMillis) {
    if (dueMillis == NEVER) {
      dueMillis = drainedMillis;
    }
  }

  /** The slots that both nodes have, and that are not merged yet. */
  BitSet missing(BitSet shared) {
    BitSet missing = (BitSet) shared.clone();
    missing.andNot(merged);
    return missing;
  }

  /** Begins an attempt, if it is time for one. */
  boolean tryBegin(long nowMillis) {
    boolean begins = !isRunning && nowMillis >= dueMillis;
    isRunning |= begins;
    return begins;
  }

  /** An attempt has merged some slots, or none. */
  void ended(BitSet slots, long nowMillis) {
    merged.or(slots);

    dueMillis = nowMillis + RETRY_MILLIS;
    isRunning = false;
  }
}
