package dev.rondo.storage.version;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a write-back notes beside its ballot. The notes end with the next write of that lease which
 * changes the row.
 *
 * @param lease the actor of the ballot
 * @param lastChange the ballot of the last write that changed the row, so that WATCH, flushes and
 *     retries see no change in a write-back; 0 if the lease has never changed the row, and {@link
 *     #AT_BALLOT} without a write-back
 * @param intent the transaction that may change the row; null for none
 * @param format8Note has no meaning, but is part of the hash of a row that on-disk format 8 wrote
 */
record BallotNotes(long lease, long lastChange, @Nullable WriteIntent intent, long format8Note) {
  /** The {@link #lastChange} if the write of the ballot has changed the row. */
  static final long AT_BALLOT = -1;

  static BallotNotes none(long lease) {
    return new BallotNotes(lease, AT_BALLOT, null, 0);
  }

  BallotNotes withLastChange(long ballot) {
    return new BallotNotes(lease, ballot, intent, format8Note);
  }

  BallotNotes withIntent(@Nullable WriteIntent other) {
    return new BallotNotes(lease, lastChange, other, format8Note);
  }

  /** A list in the order of the leases, with these notes in place of those of their lease. */
  List<BallotNotes> addedTo(List<BallotNotes> others) {
    boolean isEmpty = lastChange == AT_BALLOT && intent == null && format8Note == 0;
    if (others.isEmpty()) {
      return isEmpty ? others : List.of(this);
    }
    List<BallotNotes> all = new ArrayList<>(others);
    all.removeIf(other -> other.lease == lease);
    if (!isEmpty) {
      all.add(this);
      all.sort((one, other) -> Long.compare(one.lease, other.lease));
    }
    return List.copyOf(all);
  }
}
