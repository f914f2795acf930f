package dev.rondo.storage.version;

import dev.rondo.storage.key.Slots;

/**
 * The note in a row's version that a transaction may change the row: {@code
 * cluster/TRANSACTIONS.md}. It is also the id of one attempt of that transaction.
 *
 * @param time a hybrid time of the executor
 * @param origin a set bit, the lowest 48 bits of the executor's actor, and the slot of the
 *     transaction record
 * @param region whose leases the transaction uses; 0 for those of the whole cluster
 */
public record WriteIntent(long time, long origin, int region) {
  private static final int SLOT_BITS = Integer.numberOfTrailingZeros(Slots.COUNT);
  private static final long EXECUTOR = (1L << 48) - 1;

  /** A counter of a clock is positive. */
  private static final long SET_BIT = 1L << 62;

  public WriteIntent {
    if (time <= 0 || origin <= 0 || region < 0) {
      throw new IllegalArgumentException("the numbers of a mark are positive");
    }
  }

  /** The write intent of a transaction of the whole cluster. */
  public WriteIntent(long time, long origin) {
    this(time, origin, 0);
  }

  /** This write intent for a transaction of a region. */
  public WriteIntent in(int otherRegion) {
    return new WriteIntent(time, origin, otherRegion);
  }

  /**
   * A new write intent.
   *
   * @param executor the actor of the node that runs the transaction
   */
  public static WriteIntent of(long time, long executor, int recordSlot) {
    return new WriteIntent(time, SET_BIT | (executor & EXECUTOR) << SLOT_BITS | recordSlot);
  }

  /** The slot whose transaction table decides whether the transaction is committed. */
  public int recordSlot() {
    return (int) (origin & (Slots.COUNT - 1));
  }
}
