package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The attempts that this node executes. Thread-safe. */
final class OpenAttempts {
  /** How much older than a writer a reader starts. It exceeds the time limit of most writers. */
  private static final long READER_SENIORITY_MILLIS = 5000;

  private final ClusterState state;
  private final Replica local;
  private final Timers timers;
  private final SlotLeases leases;
  private final Leaseholders leaseholders;

  /**
   * The open attempts by their hybrid times. These keys give renewals the same order in each run of
   * a simulation.
   */
  private final Map<Long, Attempt> attempts = new ConcurrentHashMap<>();

  OpenAttempts(
      ClusterState state,
      Replica local,
      Timers timers,
      SlotLeases leases,
      Leaseholders leaseholders) {
    this.state = state;
    this.local = local;
    this.timers = timers;
    this.leases = leases;
    this.leaseholders = leaseholders;
  }

  /**
   * The age of a transaction that begins now. A reader starts older than the writers, or one writer
   * after another would abort it. It cannot starve them, because it locks keys only after writes
   * have succeeded.
   */
  KeyLocks.Age newAge(TransactionSpec spec) {
    long seniorityMillis = spec.asWriter() ? 0 : READER_SENIORITY_MILLIS;
    return new KeyLocks.Age(
        HybridClock.plusMillis(local.nextHybridTime(), -seniorityMillis), state.self().actor());
  }

  Attempt begin(TransactionSpec spec, KeyLocks.Age age, TransactionClient client) {
    var lockOwner =
        new LeaseholderRequest.LockOwner(spec.kind(), age, local.nextHybridTime(), spec.level());
    Attempt attempt =
        new Attempt(
            timers, leaseholders, lockOwner, client, () -> attempts.remove(lockOwner.attempt()));
    attempts.put(lockOwner.attempt(), attempt);
    return attempt;
  }

  Inputs inputsOf(Attempt attempt, int keys, Inputs.Way way, OpenTransaction.Host host) {
    return new Inputs(keys, local, leases, leaseholders, attempt, way, host);
  }

  /**
   * Returns the retry guard of a forwarded command; null if its other attempt cannot have run. Each
   * attempt goes to the leaseholder of the command's first key.
   */
  @Nullable RetryGuard otherAttempt(Transaction<?> work, List<Key> keys) {
    int slot = keys.isEmpty() ? 0 : keys.getFirst().slot();
    long heldSince = leases.held(slot) == null ? Long.MAX_VALUE : leases.term(slot);
    return local.writes().toCheck(work.retryGuard(), heldSince);
  }

  /** Renews the locks of all open attempts. */
  void tick(long nowNanos) {
    attempts.values().forEach(attempt -> attempt.tick(nowNanos));
  }
}
