package dev.rondo.storage.version;

import java.util.function.IntPredicate;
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
   * The ballot of the leased write that made this version; 0 if a weak write or a merge made it. A
   * region's ballot also stands after writes of other scopes, because its leaseholder does not
   * order these.
   *
   * @param lease the actor of a scope's leased writes
   */
  public long ballot(long lease) {
    if (clock.size() < 2 || !ReservedActors.isRegional(lease)) {
      return clock.madeBy(lease);
    }
    long ballot = clock.counterOf(lease);
    return ballot > lastWeakWrite() ? ballot : 0;
  }

  /**
   * Whether a region has received this version from other scopes, and has never written the row.
   */
  public boolean isForeignTo(long lease) {
    return ReservedActors.isRegional(lease)
        && clock.indexOf(lease) < 0
        && clock.latest() > lastWeakWrite();
  }

  private long lastWeakWrite() {
    long last = 0;
    for (int i = 0; i < clock.size(); i++) {
      last = ReservedActors.isOfNode(clock.actor(i)) ? Math.max(last, clock.counter(i)) : last;
    }
    return last;
  }

  /** Whether a leaseholder made this version in a term, or in a later one. */
  public boolean isOfTerm(long lease, long term) {
    return ballot(lease) >= term;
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

  /** The write intent of any transaction that may change this version; null for none. */
  public @Nullable WriteIntent intent() {
    return intentIn(clock, region -> true);
  }

  /** The same for the transactions of some {@linkplain WriteIntent#region regions}. */
  public @Nullable WriteIntent intent(IntPredicate regions) {
    return intentIn(clock, regions);
  }

  private static @Nullable WriteIntent intentIn(VectorClock clock, IntPredicate regions) {
    for (int i = 1; i + 1 < clock.size(); i++) {
      long actor = clock.actor(i);
      if (ReservedActors.isIntentTime(actor) && regions.test(ReservedActors.regionOf(actor))) {
        return new WriteIntent(
            clock.counter(i), clock.counter(i + 1), ReservedActors.regionOf(actor));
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
  public VectorClock withIntent(long lease, long ballot, @Nullable WriteIntent intent) {
    return withIntent(lease, ballot, intent, region -> region == ReservedActors.regionOf(lease));
  }

  /** The same for a writer that also ends the write intents of other regions. */
  public VectorClock withIntent(
      long lease, long ballot, @Nullable WriteIntent intent, IntPredicate regions) {
    VectorClock without =
        writtenBack(lease, ballot)
            .without(
                note ->
                    ReservedActors.isIntent(note) && regions.test(ReservedActors.regionOf(note)));
    return intent == null
        ? without
        : without
            .with(ReservedActors.intentTimeOf(lease), intent.time())
            .with(ReservedActors.intentOriginOf(lease), intent.origin());
  }
}
