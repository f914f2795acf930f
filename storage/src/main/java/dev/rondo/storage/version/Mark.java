package dev.rondo.storage.version;

import dev.rondo.storage.key.Slots;

/**
 * The note in a row's clock that a transaction may change the row: {@code cluster/TRANSACTIONS.md}.
 * It is also the id of one attempt of that transaction.
 *
 * @param time a hybrid time of the executor
 * @param origin a set bit, the lowest 48 bits of the executor's actor, and the slot of the ledger
 * @param region whose leases the transaction uses; 0 for those of the whole cluster
 */
public record Mark(long time, long origin, int region) {
  private static final int SLOT_BITS = Integer.numberOfTrailingZeros(Slots.COUNT);
  private static final long EXECUTOR = (1L << 48) - 1;

  /** A counter of a clock is positive. */
  private static final long SET_BIT = 1L << 62;

  public Mark {
    if (time <= 0 || origin <= 0 || region < 0) {
      throw new IllegalArgumentException("the numbers of a mark are positive");
    }
  }

  /** The mark of a transaction of the whole cluster. */
  public Mark(long time, long origin) {
    this(time, origin, 0);
  }

  /** The same mark for a transaction of a region. */
  public Mark in(int otherRegion) {
    return new Mark(time, origin, otherRegion);
  }

  /**
   * A new mark.
   *
   * @param executor the actor of the node that runs the transaction
   */
  public static Mark of(long time, long executor, int ledgerSlot) {
    return new Mark(time, SET_BIT | (executor & EXECUTOR) << SLOT_BITS | ledgerSlot);
  }

  /** The slot whose ledger decides whether the transaction is committed. */
  public int ledgerSlot() {
    return (int) (origin & (Slots.COUNT - 1));
  }
}
