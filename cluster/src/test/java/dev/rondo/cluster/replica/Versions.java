package dev.rondo.cluster.replica;

import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.WritePermit;
import dev.rondo.cluster.vectorclock.ClockPruning;
import dev.rondo.cluster.vectorclock.Deletions;
import dev.rondo.cluster.vectorclock.GenerationRules;
import dev.rondo.cluster.vectorclock.Versioning;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** Makes versions as a coordinator does, without a store, for the tests of other packages. */
public final class Versions {
  /** A leaseholder whose term has just begun, so that it writes every row back. */
  private static final WritePermit NEW_TERM =
      new WritePermit() {
        @Override
        public boolean allows(Key key, long hybridTime) {
          return true;
        }

        @Override
        public long since() {
          return 0;
        }

        @Override
        public boolean needsWriteBack(Key key, RowVersion version) {
          return true;
        }
      };

  private Versions() {}

  /**
   * The version that a change makes of a row; null if nothing is written.
   *
   * @param actor the write is leased if this is a lease name
   */
  public static @Nullable Entry after(
      @Nullable Entry row,
      Change<Boolean> change,
      long actor,
      ClockPruning pruning,
      long nowMillis) {
    return after(row, change, actor, pruning, new GenerationRules(), nowMillis);
  }

  /** The same with rules for generations. */
  public static @Nullable Entry after(
      @Nullable Entry row,
      Change<Boolean> change,
      long actor,
      ClockPruning pruning,
      GenerationRules generations,
      long nowMillis) {
    HybridClock clock = new HybridClock(InstantSource.fixed(Instant.ofEpochMilli(nowMillis)));
    return new VersionedUpdate<Boolean>(
            new Versioning(
                actor,
                clock,
                Deletions.KEEP_TOMBSTONE,
                pruning,
                () -> false,
                database -> false,
                generations),
            Updates.KEY,
            (current, now) -> change,
            nowMillis,
            false,
            false,
            LeaseActors.isLease(actor) ? NEW_TERM : WritePermit.WITHOUT_LEASE,
            null)
        .apply(row)
        .entry();
  }
}
