package dev.rondo.cluster.request.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockOwner;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.version.HybridInstant;
import dev.rondo.storage.version.VectorClock;
import dev.rondo.storage.version.WriteIntent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the transactions that their executors have left open. The transaction table decides each
 * outcome; this node's own copies only say where to look. Thread-safe.
 */
final class Resolver implements OpenIntents.Resolving {
  private static final Logger LOG = LoggerFactory.getLogger(Resolver.class);

  /** The age from which a transaction record has probably lost its executor. */
  private static final long OLD_MILLIS = 5000;

  /**
   * How many transaction tables one sweep checks. At four sweeps per second, all are seen in half a
   * minute.
   */
  private static final int SLOTS_PER_SWEEP = 128;

  /**
   * How long a stuck transaction is reported. It exceeds the time between two sweeps of a
   * transaction table.
   */
  private static final long STUCK_MILLIS = 60_000;

  private record Failure(StuckTransaction what, long forgetNanos) {}

  private final ClusterState state;
  private final Replica local;
  private final Timers timers;
  private final Deadlines deadlines;
  private final SlotLeases leases;
  private final Leaseholders leaseholders;
  private final TransactionCounts counts;

  /** The committed transactions that this node is finishing. */
  private final Set<WriteIntent> finishing = ConcurrentHashMap.newKeySet();

  /**
   * The write intents whose transaction tables are being asked, with the callers that wait for the
   * answer.
   */
  @GuardedBy("this")
  private final Map<WriteIntent, List<Completion<Optional<TransactionRecord>>>> deciding =
      new HashMap<>();

  private final AtomicReference<@Nullable Failure> lastFailure = new AtomicReference<>();

  /** The slot at which the next sweep begins; used only by the thread that sweeps. */
  private int nextSlot;

  Resolver(
      ClusterState state,
      Replica local,
      Timers timers,
      Deadlines deadlines,
      SlotLeases leases,
      Leaseholders leaseholders,
      TransactionCounts counts) {
    this.state = state;
    this.local = local;
    this.timers = timers;
    this.deadlines = deadlines;
    this.leases = leases;
    this.leaseholders = leaseholders;
    this.counts = counts;
  }

  /**
   * Ends an intent if this node's copy of a key has it. If the transaction has committed, its other
   * keys are finished afterwards.
   */
  @Override
  public void resolve(Key key, WriteIntent intent, Completion<Done> done) {
    local.stored(
        key,
        false,
        Completions.<@Nullable Entry>then(
            done,
            own -> {
              if (intent.equals(state.intentOf(Entry.versionOf(own)))) {
                decide(intent, Completions.then(done, found -> end(key, intent, found, done)));
              } else {
                done.success(Done.DONE);
              }
            }));
  }

  /**
   * Resolves the intents of many keys with one decision. After a failure, the intents stay until a
   * request or a sweep meets them.
   */
  @Override
  public void resolveAll(WriteIntent intent, List<Key> keys) {
    Completion<Done> logged =
        Completions.of(_ -> {}, cause -> LOG.debug("write intents stay", cause));
    Queue<UsedKey> open = new ConcurrentLinkedQueue<>();
    Loop.forEach(
        keys,
        1,
        (key, next) ->
            local.stored(
                key,
                false,
                Completions.<@Nullable Entry>then(
                    next,
                    own -> {
                      if (intent.equals(state.intentOf(Entry.versionOf(own)))) {
                        open.add(unchanged(key));
                      }
                      next.success(Done.DONE);
                    })),
        Completions.then(logged, _ -> endAll(intent, List.copyOf(open), logged)));
  }

  private void endAll(WriteIntent intent, List<UsedKey> open, Completion<Done> done) {
    if (open.isEmpty()) {
      done.success(Done.DONE);
      return;
    }
    decide(
        intent,
        Completions.then(
            done,
            found -> {
              counts.resolved.add(open.size());
              if (found.isPresent()) {
                finish(intent, found.get());
                done.success(Done.DONE);
              } else {
                endIntents(intent, new TransactionRecord(0, open), done);
              }
            }));
  }

  private static UsedKey unchanged(Key key) {
    return new UsedKey(key, VectorClock.EMPTY, Entry.NO_EXPIRY, List.of());
  }

  private void end(
      Key key, WriteIntent intent, Optional<TransactionRecord> committed, Completion<Done> done) {
    counts.resolved.increment();
    TransactionRecord entry = committed.orElse(new TransactionRecord(0, List.of(unchanged(key))));
    List<UsedKey> together =
        entry.keys().stream().filter(used -> used.key().slot() == key.slot()).toList();
    endIntents(
        intent,
        new TransactionRecord(entry.nowMillis(), together),
        Completions.after(() -> committed.ifPresent(all -> finish(intent, all)), done));
  }

  /**
   * Finds the record of a transaction that is committed and not finished. If there is none, the
   * transaction can no longer commit.
   */
  void decide(WriteIntent intent, Completion<Optional<TransactionRecord>> done) {
    synchronized (this) {
      List<Completion<Optional<TransactionRecord>>> waiting =
          deciding.computeIfAbsent(intent, _ -> new ArrayList<>(1));
      waiting.add(done);
      if (waiting.size() > 1) {
        return;
      }
    }
    Completion<Optional<TransactionRecord>> all =
        Completions.of(
            found -> takeWaiting(intent).forEach(each -> each.success(found)),
            cause -> takeWaiting(intent).forEach(each -> each.failure(cause)));
    Completion<LeaseholderReply> decoding =
        Completions.attempt(
            all,
            reply ->
                reply.isDone()
                    ? Optional.of(TransactionRecord.decode(reply.bytes()))
                    : Optional.empty());
    this.<LeaseholderReply>sendUntilDeadline(
        intent,
        reply ->
            leaseholders.atTable(intent, new LeaseholderRequest.Decide(lockOwner(), intent), reply),
        deadlines.of(0, 0),
        Completions.then(
            all,
            reply ->
                local.runBySize(
                    reply.bytes().length, () -> decoding.success(reply), all::failure)));
  }

  private synchronized List<Completion<Optional<TransactionRecord>>> takeWaiting(
      WriteIntent intent) {
    return Objects.requireNonNull(deciding.remove(intent));
  }

  /** Applies a committed transaction to all its keys. After a failure, a sweep tries again. */
  void finish(WriteIntent intent, TransactionRecord entry) {
    if (finishing.add(intent)) {
      finish(intent, entry, Completions.always(() -> finishing.remove(intent)));
    }
  }

  /** Applies a committed transaction for a caller that waits for the effects. */
  void finish(WriteIntent intent, TransactionRecord entry, Completion<Done> done) {
    this.<Done>sendUntilDeadline(
        intent,
        ended -> endIntents(intent, entry, ended),
        deadlines.of(entry.keys().size(), 0),
        Completions.of(
            _ -> {
              forget(intent);
              done.success(Done.DONE);
            },
            cause -> {
              LOG.debug("a committed transaction stays open", cause);
              done.failure(cause);
            }));
  }

  /**
   * Lets a transaction's record be removed from its table. A majority of each key's replicas must
   * already have the end of the intent.
   */
  void forget(WriteIntent intent) {
    leaseholders.atTable(
        intent, new LeaseholderRequest.Forget(lockOwner(), intent), Completions.always(() -> {}));
  }

  private void endIntents(WriteIntent intent, TransactionRecord entry, Completion<Done> done) {
    leaseholders.<UsedKey>atEach(
        entry.keys(),
        UsedKey::key,
        Level.Named.QUORUM,
        Parts.AfterFailure.CONTINUE,
        (leaseholder, some, ended) ->
            leaseholders.ask(
                leaseholder,
                new LeaseholderRequest.EndIntents(lockOwner(), intent, entry.nowMillis(), some),
                TransactionClient.NONE,
                LeaseholderReply.required(ended)),
        done);
  }

  private <T> void sendUntilDeadline(
      WriteIntent intent, Consumer<Completion<T>> step, long deadlineNanos, Completion<T> done) {
    step.accept(
        Completions.of(
            result -> {
              lastFailure.updateAndGet(
                  last -> last != null && last.what().intent().equals(intent) ? null : last);
              done.success(result);
            },
            cause -> {
              if (deadlines.hasTime(deadlineNanos)) {
                deadlines.afterPause(() -> sendUntilDeadline(intent, step, deadlineNanos, done));
                return;
              }
              StuckTransaction what =
                  new StuckTransaction(intent, String.valueOf(cause.getMessage()));
              lastFailure.set(new Failure(what, timers.deadlineIn(STUCK_MILLIS)));
              done.failure(cause);
            }));
  }

  /** The last transaction that this node has recently failed to end; null for none. */
  @Nullable StuckTransaction stuck() {
    Failure last = lastFailure.get();
    return last != null && timers.nowNanos() - last.forgetNanos() < 0 ? last.what() : null;
  }

  private LockOwner lockOwner() {
    return LockOwner.of(state.self());
  }

  /** Looks for old records in some of this node's transaction tables; called by one thread. */
  void sweep() {
    if (local.store().size(Key.HIDDEN_DATABASE) == 0) {
      return;
    }
    for (int i = 0; i < SLOTS_PER_SWEEP; i++) {
      int slot = nextSlot;
      nextSlot = (slot + 1) % Slots.COUNT;
      if (leases.held(slot) != null) {
        local.stored(
            TransactionTable.keyOf(slot, state.region()),
            true,
            Completions.<@Nullable Entry>of(
                this::finishOld,
                cause -> LOG.warn("the transaction table of slot {} cannot be read", slot, cause)));
      }
    }
  }

  private void finishOld(@Nullable Entry own) {
    HybridInstant now = local.hybridClock().now();
    for (WriteIntent intent : new TransactionTable(local.visible(own)).intents(state.region())) {
      if (Math.abs(now.millisSince(intent.time())) > OLD_MILLIS) {
        decide(
            intent,
            Completions.of(
                found -> found.ifPresent(entry -> finish(intent, entry)),
                cause -> LOG.debug("a transaction table did not answer", cause)));
      }
    }
  }
}
