package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.OpenCommits;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockMode;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockOwner;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The part of a client's node in {@link BatchLocks}: it takes the locks, and announces them to the
 * replicas. Thread-safe.
 */
final class BatchLocker {
  /** The number of request timeouts within which a command under a lock has ended. */
  private static final int COMMAND_TIMEOUTS = 2;

  private final ClusterState state;
  private final Deadlines deadlines;
  private final OpenAttempts attempts;
  private final Leaseholders leaseholders;
  private final OpenCommits commits;
  private final Function<TransactionSpec, Retries> retriesOf;
  private final ContendedKeys contended = new ContendedKeys();

  /** Until when each replica lets no reader bypass a leaseholder. */
  private final Map<NodeId, Long> noticeEndsNanos = new ConcurrentHashMap<>();

  BatchLocker(
      ClusterState state,
      Deadlines deadlines,
      OpenAttempts attempts,
      Leaseholders leaseholders,
      OpenCommits commits,
      Function<TransactionSpec, Retries> retriesOf) {
    this.state = state;
    this.deadlines = deadlines;
    this.attempts = attempts;
    this.leaseholders = leaseholders;
    this.commits = commits;
    this.retriesOf = retriesOf;
  }

  /** The end of a plan ends the leases of its slots at once, and other regions see no locks. */
  boolean covers(Key key, Level level) {
    Placement placement = state.placement(key.slot());
    return state.has(Feature.ORDERED_PIPELINES)
        && !state.hasRegions()
        && placement.others().isEmpty()
        && state.isLeased(level, placement.replicas())
        && state.isAnsweredByLeaseholder(level, placement.replicas());
  }

  void lock(List<Key> keys, Level level, Completion<BatchLocks.Lock> done) {
    // a flush waits for the commands, as it does for a commit
    take(keys, level, null, taken -> commits.begin(() -> new Lock(taken).announce(done)), done);
  }

  private void take(
      List<Key> keys,
      Level level,
      @Nullable Lock beside,
      Consumer<Keys> taken,
      Completion<?> failed) {
    var spec = new TransactionSpec(keys, level, true, true, KeyLocks.Kind.BATCH, _ -> Done.DONE);
    KeyLocks.Age age = beside == null ? attempts.newAge(spec) : beside.original.age;
    new Keys(spec, age, retriesOf.apply(spec), beside, taken, failed).take();
  }

  /** One attempt to lock some keys, and the keys that it holds. */
  private final class Keys {
    private final TransactionSpec spec;
    private final KeyLocks.Age age;
    private final Retries retries;

    /** A lock that keeps other keys meanwhile, so that this attempt cannot wait for older ones. */
    private final @Nullable Lock beside;

    private final Consumer<Keys> taken;
    private final Completion<?> failed;
    private final Attempt attempt;
    private final Map<Key, NodeId> places = new ConcurrentHashMap<>();

    Keys(
        TransactionSpec spec,
        KeyLocks.Age age,
        Retries retries,
        @Nullable Lock beside,
        Consumer<Keys> taken,
        Completion<?> failed) {
      this.spec = spec;
      this.age = age;
      this.retries = retries;
      this.beside = beside;
      this.taken = taken;
      this.failed = failed;
      this.attempt = attempts.begin(spec, age, TransactionClient.NONE);
    }

    void take() {
      retries.beginReading();
      List<Key> first =
          retries.first().isEmpty() && beside == null
              ? contended.firstOf(spec.keys(), deadlines.nowNanos())
              : retries.first();
      List<Key> rest =
          first.isEmpty() ? spec.keys() : Lists.filter(spec.keys(), key -> !first.contains(key));
      Completion<Done> locked = Completions.of(_ -> taken.accept(this), this::retry);
      lock(
          first,
          LockMode.FIRST,
          Completions.then(locked, _ -> lock(rest, LockMode.FURTHER, locked)));
    }

    private void lock(List<Key> keys, LockMode mode, Completion<Done> locked) {
      if (keys.isEmpty()) {
        locked.success(Done.DONE);
        return;
      }
      leaseholders.<Key>atEach(
          keys,
          key -> key,
          spec.level(),
          (node, some, ended) -> {
            some.forEach(key -> places.put(key, node));
            attempt.holds(node, some);
            leaseholders.ask(
                node,
                new LeaseholderRequest.Lock(attempt.lockOwner, some, mode),
                TransactionClient.NONE,
                Completions.attempt(
                    ended,
                    reply -> {
                      if (!reply.isDone()) {
                        Key awaited = LeaseholderCodec.key(new FieldReader(reply.bytes()));
                        contended.add(awaited, deadlines.nowNanos());
                        throw new ConflictException(awaited);
                      }
                      return Done.DONE;
                    }));
          },
          locked);
    }

    void retry(Throwable cause) {
      attempt.close();
      if (beside != null && (cause instanceof ConflictException || !beside.mayStart())) {
        failed.failure(cause);
        return;
      }
      retries.after(
          ClusterException.beforeEffects(cause),
          List.of(),
          () -> new Keys(spec, age, retries, beside, taken, failed).take(),
          failed);
    }

    NodeId leaseholderOf(Key key) {
      return Objects.requireNonNull(places.get(key));
    }

    /** Fails if a key is no longer locked; otherwise tells whether it was written after a time. */
    void check(Key key, long since, Completion<Boolean> isChanged) {
      leaseholders.ask(
          leaseholderOf(key),
          new LeaseholderRequest.CheckLock(attempt.lockOwner, key, since),
          TransactionClient.NONE,
          Completions.map(isChanged, reply -> !reply.isDone()));
    }
  }

  /** All keys of a batch. */
  private final class Lock implements BatchLocks.Lock {
    private final Keys original;

    /** The keys that were locked again; null until {@link #restore} has succeeded. */
    private volatile @Nullable Keys restored;

    private long lastStartNanos;

    Lock(Keys original) {
      this.original = original;
    }

    /** Makes sure that each majority of a key's replicas has one that knows of locks. */
    void announce(Completion<BatchLocks.Lock> done) {
      long timeoutNanos = deadlines.timeoutNanos();
      long endNanos = deadlines.nowNanos() + (Transactions.NOTICE_TIMEOUTS - 1) * timeoutNanos;
      lastStartNanos = endNanos - COMMAND_TIMEOUTS * timeoutNanos;
      Predicate<NodeId> knows =
          node -> noticeEndsNanos.getOrDefault(node, endNanos - 1) - endNanos >= 0;
      Set<List<NodeId>> placements = new LinkedHashSet<>();
      original.spec.keys().forEach(key -> placements.add(state.replicas(key.slot())));
      AllOf.each(
          placements.stream()
              .flatMap(List::stream)
              .distinct()
              .filter(knows.negate())
              .filter(state::isLive)
              .toList(),
          (node, told) -> tell(node, Transactions.NOTICE_TIMEOUTS * timeoutNanos, told),
          Completions.always(() -> {
            if (placements.stream()
                .allMatch(replicas -> 2 * Lists.filter(replicas, knows).size() > replicas.size())) {
              done.success(this);
            } else {
              commits.end();
              original.retry(ClusterException.unavailable("most replicas cannot be reached"));
            }
          }));
    }

    private void tell(NodeId node, long nanos, Completion<Done> told) {
      long endNanos = deadlines.nowNanos() + nanos;

      var notice =
          new LeaseholderRequest.ExpectLocks(
              LockOwner.of(state.self()), Math.ceilDiv(nanos, 1_000_000));
      leaseholders.ask(
          node,
          notice,
          TransactionClient.NONE,
          Completions.of(
              _ -> {
                noticeEndsNanos.put(node, endNanos);
                told.success(Done.DONE);
              },
              told::failure));
    }

    @Override
    public BatchLocks.Place placeOf(Key key) {
      Keys again = restored;
      Keys holder = again != null && again.places.containsKey(key) ? again : original;
      return new BatchLocks.Place(holder.leaseholderOf(key), holder.attempt.lockOwner.id());
    }

    @Override
    public long since() {
      return original.attempt.lockOwner.attempt();
    }

    @Override
    public boolean mayStart() {
      return deadlines.nowNanos() - lastStartNanos < 0;
    }

    @Override
    public void restore(List<Key> failed, Completion<Set<Key>> changed) {
      Set<NodeId> nodes = new LinkedHashSet<>(Lists.map(failed, original::leaseholderOf));
      List<Key> lost =
          Lists.filter(original.spec.keys(), key -> nodes.contains(original.leaseholderOf(key)));
      Level level = original.spec.level();
      if (!mayStart() || !Lists.all(lost, key -> covers(key, level))) {
        changed.failure(ClusterException.unavailable("the batch cannot lock its keys again"));
        return;
      }
      nodes.forEach(original.attempt::releaseAt);
      take(lost, level, this, again -> checkAll(again, changed), changed);
    }

    /** A key that is still locked now was locked at the instant at which the others were, again. */
    private void checkAll(Keys again, Completion<Set<Key>> done) {
      Set<Key> changed = ConcurrentHashMap.newKeySet();
      AllOf.each(
          original.spec.keys(),
          (key, checked) -> {
            boolean wasLost = again.places.containsKey(key);
            (wasLost ? again : original)
                .check(
                    key,
                    since(),
                    Completions.map(
                        checked,
                        isChanged -> {
                          if (wasLost && isChanged) {
                            changed.add(key);
                          }
                          return Done.DONE;
                        }));
          },
          Completions.of(
              _ -> {
                restored = again;
                done.success(changed);
              },
              cause -> {
                again.attempt.close();
                done.failure(cause);
              }));
    }

    @Override
    public void close() {
      Keys again = restored;
      if (again != null) {
        again.attempt.close();
      }
      original.attempt.close();
      commits.end();
    }
  }
}
