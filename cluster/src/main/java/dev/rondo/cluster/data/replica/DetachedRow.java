package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.data.vectorclock.Versioning;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.VectorClock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.IntStream;

/** Updates a row that is in no store, such as one of a backup, as its leaseholder would. Pure. */
public final class DetachedRow {
  private DetachedRow() {}

  /**
   * The row after an update; a tombstone if that deletes it.
   *
   * @param row a row that has had a leased write
   * @param nowMillis the time at which the update runs
   */
  public static Entry updated(Key key, Entry row, Update<Boolean> update, long nowMillis) {
    HybridClock clock = new HybridClock(InstantSource.fixed(Instant.ofEpochMilli(nowMillis)));
    Versioning versioning =
        new Versioning(leaseOf(row.version().clock()), clock, Deletions.KEEP_TOMBSTONE);
    RowWrite<Boolean> write =
        new VersionedUpdate<>(
            new NewEntries(key, versioning, WritePermit.WITHOUT_LEASE, nowMillis),
            update,
            WriteChecks.NONE,
            false,
            false);
    return Objects.requireNonNullElse(write.apply(row).entry(), row);
  }

  private static long leaseOf(VectorClock clock) {
    return IntStream.range(0, clock.size())
        .mapToObj(clock::actor)
        .filter(LeaseActors::isLease)
        .max(Comparator.comparingLong(clock::counterOf))
        .orElseThrow();
  }
}
