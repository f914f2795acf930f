package dev.rondo.storage.version;

import org.jspecify.annotations.Nullable;

/**
 * The version of a row in the terms of the write protocol ({@code cluster/WRITES.md}): its ballot,
 * its last change, whether it is a variant, and its write intent. All of these are stored in the
 * row's vector clock, as counters of {@link ReservedActors}.
 *
 * <p>It is only a view of the clock. The methods that each read calls do not let it escape, so the
 * compiler allocates nothing for it.
 */
public record RowVersion(VectorClock clock) {
  /**
   * The ballot of the leased write that made this version; 0 if a weak write or a merge made it.
   *
   * @param lease the actor of the cluster's leased writes
   */
  public long ballot(long lease) {
    return clock.madeBy(lease);
  }

  /** Whether a leaseholder made this version in a term, or in a later one. */
  public boolean isOfTerm(long lease, long term) {
    return clock.madeBy(lease) >= term;
  }

  /** The hybrid time of the last write that changed something; 0 for none. */
  public long lastChange() {
    return clock.changes().latest();
  }

  /** Whether a flush at a hybrid time deletes this version. */
  public boolean isFlushedBy(long flushTime) {
    return lastChange() <= flushTime;
  }

  /** Whether it is a merge across ballots, whose contents depend on the order of the merges. */
  public boolean isVariant() {
    return clock.variant() != 0;
  }

  /**
   * The hybrid time of the last deletion that a provisional cluster acknowledged; 0 for none.
   * Another cluster may have contents of the key that it has not seen.
   */
  public long notedDeletion() {
    return clock.counterOf(ReservedActors.DELETION);
  }

  /** The clock with its latest write as its {@link #notedDeletion}. */
  public VectorClock notingDeletion() {
    return clock.with(ReservedActors.DELETION, clock.latest());
  }

  /** The write intent of the transaction that may change this version; null for none. */
  public @Nullable Mark intent() {
    return intentIn(clock);
  }

  private static @Nullable Mark intentIn(VectorClock clock) {
    for (int i = 1; i + 1 < clock.size(); i++) {
      if (ReservedActors.isMarkTime(clock.actor(i))) {
        return new Mark(clock.counter(i), clock.counter(i + 1));
      }
    }
    return null;
  }

  /**
   * The clock after a write that changes nothing. A leased one notes the last change. A write
   * intent stays.
   *
   * @param counter as in {@link VectorClock#advance}
   */
  public VectorClock writtenBack(long actor, long counter) {
    VectorClock next = clock.withEvent(actor, counter);
    if (!ReservedActors.isLease(actor)) {
      return next;
    }
    long note = ReservedActors.lastChangeOf(actor);
    return next.with(
        note, clock.indexOf(note) < 0 ? clock.counterOf(actor) + 1 : clock.counterOf(note));
  }

  /** The clock after a write-back that sets the write intent, or removes it for null. */
  public VectorClock withIntent(long lease, long ballot, @Nullable Mark intent) {
    VectorClock without = writtenBack(lease, ballot).without(ReservedActors::isMark);
    return intent == null
        ? without
        : without
            .with(ReservedActors.markTimeOf(lease), intent.time())
            .with(ReservedActors.markOriginOf(lease), intent.origin());
  }
}
