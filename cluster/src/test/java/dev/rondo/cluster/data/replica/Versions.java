package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.data.vectorclock.GenerationRules;
import dev.rondo.cluster.data.vectorclock.Versioning;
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
  /** A leaseholder that writes every row back, as at the beginning of its term. */
  private record Lease(long since) implements WritePermit {
    @Override
    public boolean allows(Key key, long hybridTime) {
      return true;
    }

    @Override
    public boolean isLeased() {
      return since > 0;
    }

    @Override
    public boolean needsWriteBack(Key key, RowVersion version) {
      return true;
    }
  }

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
    return write(row, (_, _) -> change, actor, 0, pruning, new GenerationRules(), nowMillis)
        .written();
  }

  /**
   * An update that was applied to a row, with its delta.
   *
   * @param termMillis when the term of the lease began
   */
  public static <T> RowWrite<T> write(
      @Nullable Entry row,
      Update<T> update,
      long actor,
      long termMillis,
      ClockPruning pruning,
      GenerationRules generations,
      long nowMillis) {
    HybridClock clock = new HybridClock(InstantSource.fixed(Instant.ofEpochMilli(nowMillis)));
    Versioning versioning =
        new Versioning(actor, clock, Deletions.KEEP_TOMBSTONE, pruning, _ -> false, generations);
    WritePermit permit =
        LeaseActors.isLease(actor)
            ? new Lease(HybridClock.ofMillis(termMillis))
            : WritePermit.WITHOUT_LEASE;
    RowWrite<T> write =
        new VersionedUpdate<>(
            new NewEntries(Updates.KEY, versioning, permit, nowMillis),
            update,
            WriteChecks.NONE,
            false,
            false);
    write.apply(row);
    write.computeDelta();
    return write;
  }
}
