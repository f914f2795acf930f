package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.data.keyspace.DelegatingKeyspace;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.request.coordinator.CoordinatedWrites;
import dev.rondo.cluster.request.coordinator.WriteAdmission;
import dev.rondo.cluster.request.forward.MovedException;
import dev.rondo.cluster.request.read.Reads;
import dev.rondo.cluster.request.transaction.Holdings.Holding;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A leaseholder's part in {@link BatchLocks}: it locks keys, and runs commands under the lock.
 * Thread-safe.
 */
record BatchLockService(
    ClusterState state,
    Replica local,
    SlotLeases leases,
    Deadlines deadlines,
    Reads reads,
    CoordinatedWrites coordinated,
    Holdings holdings,
    KeyService keys) {

  void lock(LeaseholderRequest.Lock asked, Completion<Done> done) {
    try {
      requireLeases(
          asked); // attempts that failed only under the lock would keep a lease from moving
    } catch (ClusterException refusal) {
      done.failure(refusal);
      return;
    }
    keys.lock(
        asked.lockOwner(),
        asked.keys(),
        asked.lockMode(),
        Completions.attempt(done, _ -> confirm(asked)));
  }

  /** Called when the keys are locked. From then on, this node does not return their leases. */
  private Done confirm(LeaseholderRequest.Lock asked) {
    local.observe(asked.lockOwner().attempt()); // see BatchLocks.Lock.since
    long now = local.nextHybridTime();
    Holding holding = holdings.find(asked.lockOwner());
    requireLeases(asked);
    if (holding == null) {
      throw ClusterException.unavailable("the batch has been given up");
    }
    if (holding.leasedAt == 0) {
      holding.leasedAt = now;
    } else if (Lists.any(asked.keys(), key -> leases.term(key.slot()) > holding.leasedAt)) {
      throw ClusterException.unavailable("a lease has moved since the first keys were locked");
    }
    return Done.DONE;
  }

  private void requireLeases(LeaseholderRequest.Lock asked) {
    for (Key key : asked.keys()) {
      if (!leases.keeps(key.slot())) {
        NodeId coordinator = state.writeCoordinator(key.slot());
        throw coordinator == null || coordinator.equals(state.self())
            ? ClusterException.unavailable("the slot's lease is moving")
            : new MovedException(coordinator);
      }
    }
  }

  void check(LeaseholderRequest.CheckLock asked, Completion<LeaseholderReply> done) {
    Holding holding = holdings.find(asked.lockOwner());
    readLocked(
        holding,
        new Reads.Request(asked.key(), false, asked.lockOwner().level(), deadlines.of(0, 0))
            .under(Holdings.lockOf(holding)),
        Completions.<@Nullable Entry, LeaseholderReply>map(
            done,
            stored -> LeaseholderReply.of(Entry.versionOf(stored).lastChange() <= asked.since())));
  }

  private void readLocked(
      @Nullable Holding holding, Reads.Request request, Completion<@Nullable Entry> done) {
    reads.readAsLeaseholder(
        request,
        Completions.<@Nullable Entry, @Nullable Entry>attempt(
            done,
            stored -> {
              requireLocked(holding, request.key());
              return stored;
            }));
  }

  /** Throws if another client may have used a key since it was locked. */
  private void requireLocked(@Nullable Holding holding, Key key) {
    if (holding == null || !holding.lock.has(key) || leases.term(key.slot()) > holding.leasedAt) {
      throw ClusterException.unavailable("the key's leaseholder has changed");
    }
  }

  void expect(LeaseholderRequest.ExpectLocks notice) {
    leases.expectBatchLocks(notice.millis());
  }

  /** See {@link BatchLocks#under}. */
  Keyspace under(BatchLocks.Id id, Keyspace all) {
    return new Locked(all, holdings.find(id));
  }

  private final class Locked extends DelegatingKeyspace {
    private final @Nullable Holding holding;

    Locked(Keyspace all, @Nullable Holding holding) {
      super(all);
      this.holding = holding;
    }

    @Override
    public void read(
        Key key, boolean needsElements, Consistency consistency, Completion<@Nullable Entry> done) {
      var request =
          new Reads.Request(key, needsElements, consistency.read(), deadlines.of(0, 0))
              .under(Holdings.lockOf(holding));
      readLocked(holding, request, reads.live(request, done));
    }

    @Override
    public <T extends @Nullable Object> void update(
        Key key, Consistency consistency, Update<T> update, Completion<T> done) {
      coordinated.update(requestOf(key, consistency), Update.withFence(fenceOf(key), update), done);
    }

    @Override
    public <T extends @Nullable Object> void transact(
        Iterable<Key> named, Consistency consistency, Transaction<T> work, Completion<T> done) {
      Key key = named.iterator().next();
      Transaction<T> checked =
          new Transaction<>() {
            @Override
            public T run(View view) {
              requireLocked(holding, key);
              return work.run(view);
            }

            @Override
            public boolean isRestartable() {
              return work.isRestartable();
            }
          };
      coordinated.transact(
          requestOf(key, consistency),
          Transaction.of(work.kind(), checked)
              .withClient(work.origin(), work.retryGuard(), null)
              .withFence(work.fence()),
          done);
    }

    private WriteAdmission.Request requestOf(Key key, Consistency consistency) {
      return new WriteAdmission.Request(
          List.of(key),
          null,
          consistency.write(),
          WriteAdmission.Mode.LEASED,
          deadlines.of(0, 0),
          Holdings.lockOf(holding));
    }

    private Fence fenceOf(Key key) {
      return new Fence() {
        @Override
        public void check() {
          requireLocked(holding, key);
        }

        @Override
        public void await(Completion<Done> done) {
          Completions.<Done, Done>attempt(
                  done,
                  same -> {
                    check();
                    return same;
                  })
              .success(Done.DONE);
        }
      };
    }
  }
}
