package dev.rondo.cluster.data.undo;

/**
 * What an undo does with a flushed key. Of several outcomes for its parts, the last in this order
 * counts. The order is also part of the protocol.
 */
public enum UndoOutcome {
  /** The key's TTL has ended since the flush. */
  EXPIRED,
  /** The key was written or deleted after the flush, or an earlier undo has restored it. */
  KEPT,
  /** The key's elements were added to those that were written after the flush. */
  MERGED,
  RESTORED,
  /** A transaction was about to change it at the flush; it is restored without that change. */
  IN_TRANSACTION,
  /** The key is not restored: too many elements were removed after the flush to list them. */
  SKIPPED,
  /** The key cannot be read, or is too large to send. */
  FAILED;

  /** This outcome's place in {@link UndoProgress#keys}. */
  @SuppressWarnings("EnumOrdinal") // the order is part of the protocol
  int index() {
    return ordinal();
  }

  UndoOutcome and(UndoOutcome other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
