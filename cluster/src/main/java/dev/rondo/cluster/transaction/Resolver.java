package dev.rondo.cluster.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.transaction.HolderRequest.Claimant;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.version.HybridInstant;
import dev.rondo.storage.version.Mark;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the transactions that their executors have left open. The ledger decides each: this node's
 * own copies only say where to look. Thread-safe.
 */
final class Resolver {
  private static final Logger LOG = LoggerFactory.getLogger(Resolver.class);

  /** An older entry of a ledger has probably lost its executor. */
  private static final long OLD_MILLIS = 5000;

  /** With four sweeps a second, all ledgers are seen in half a minute. */
  private static final int SLOTS_PER_SWEEP = 128;

  /** Longer than the time between two sweeps of a ledger. */
  private static final long STUCK_MILLIS = 60_000;

  private record Failure(StuckTransaction what, long forgetNanos) {}

  private final ClusterState state;
  private final Replica local;
  private final Timers timers;
  private final Deadlines deadlines;
  private final SlotLeases leases;
  private final Holders holders;
  private final TransactionCounts counts;

  /** The committed transactions that this node is finishing. */
  private final Set<Mark> finishing = ConcurrentHashMap.newKeySet();

  /** The marks whose ledgers are being asked, with those that wait for the answer. */
  @GuardedBy("this")
  private final Map<Mark, List<Completion<Optional<LedgerEntry>>>> deciding = new HashMap<>();

  private final AtomicReference<@Nullable Failure> lastFailure = new AtomicReference<>();

  /** Used only by the thread that sweeps. */
  private int nextSlot;

  Resolver(
      ClusterState state,
      Replica local,
      Timers timers,
      Deadlines deadlines,
      SlotLeases leases,
      Holders holders,
      TransactionCounts counts) {
    this.state = state;
    this.local = local;
    this.timers = timers;
    this.deadlines = deadlines;
    this.leases = leases;
    this.holders = holders;
    this.counts = counts;
  }

  /**
   * Ends a mark if this node's copy of a key has it. Those of the transaction's other keys follow.
   */
  void resolve(Key key, Mark mark, Completion<Done> done) {
    local.stored(
        key,
        false,
        Completions.<@Nullable Entry>then(
            done,
            own -> {
              if (mark.equals(state.intentOf(Entry.clockOf(own)))) {
                decide(mark, Completions.then(done, found -> end(key, mark, found, done)));
              } else {
                done.success(Done.DONE);
              }
            }));
  }

  private void end(Key key, Mark mark, Optional<LedgerEntry> committed, Completion<Done> done) {
    counts.resolved.increment();
    UsedKey unchanged = new UsedKey(key, VectorClock.EMPTY, Entry.NO_EXPIRY, List.of());
    LedgerEntry entry = committed.orElse(new LedgerEntry(0, List.of(unchanged)));
    List<UsedKey> together =
        entry.keys().stream()
            .filter(used -> state.keepsTogether() || used.key().slot() == key.slot())
            .toList();
    endMarks(
        mark,
        new LedgerEntry(entry.nowMillis(), together),
        Completions.after(() -> committed.ifPresent(all -> finish(mark, all)), done));
  }

  /**
   * Finds out whether a transaction is committed and not finished. If not, it can commit no longer.
   */
  void decide(Mark mark, Completion<Optional<LedgerEntry>> done) {
    synchronized (this) {
      List<Completion<Optional<LedgerEntry>>> waiting =
          deciding.computeIfAbsent(mark, first -> new ArrayList<>(1));
      waiting.add(done);
      if (waiting.size() > 1) {
        return;
      }
    }
    Completion<Optional<LedgerEntry>> all =
        Completions.of(
            found -> takeWaiting(mark).forEach(each -> each.success(found)),
            cause -> takeWaiting(mark).forEach(each -> each.failure(cause)));
    this.<HolderReply>insist(
        mark,
        reply -> holders.atLedger(mark, new HolderRequest.Decide(claimant(), mark), reply),
        deadlines.of(0, 0),
        Completions.attempt(
            all,
            reply ->
                reply.isDone()
                    ? Optional.of(LedgerEntry.decode(reply.bytes()))
                    : Optional.empty()));
  }

  private synchronized List<Completion<Optional<LedgerEntry>>> takeWaiting(Mark mark) {
    return Objects.requireNonNull(deciding.remove(mark));
  }

  /** Applies a committed transaction to all its keys. After a failure, a sweep tries again. */
  void finish(Mark mark, LedgerEntry entry) {
    if (finishing.add(mark)) {
      this.<Done>insist(
          mark,
          done -> endMarks(mark, entry, done),
          deadlines.of(entry.keys().size(), 0),
          Completions.after(
              () -> finishing.remove(mark),
              Completions.of(
                  all -> forget(mark),
                  cause -> LOG.debug("a committed transaction stays open", cause))));
    }
  }

  /** Lets a transaction leave its ledger. A majority of each key must have the end of its mark. */
  void forget(Mark mark) {
    holders.atLedger(
        mark, new HolderRequest.Forget(claimant(), mark), Completions.always(() -> {}));
  }

  private void endMarks(Mark mark, LedgerEntry entry, Completion<Done> done) {
    holders.<UsedKey>atEach(
        entry.keys(),
        UsedKey::key,
        Level.Named.QUORUM,
        (holder, some, ended) ->
            holders.ask(
                holder,
                new HolderRequest.EndMarks(claimant(), mark, entry.nowMillis(), some),
                Client.NONE,
                HolderReply.required(ended)),
        done);
  }

  private <T> void insist(
      Mark mark, Consumer<Completion<T>> step, long deadlineNanos, Completion<T> done) {
    step.accept(
        Completions.of(
            result -> {
              lastFailure.updateAndGet(
                  last -> last != null && last.what().mark().equals(mark) ? null : last);
              done.success(result);
            },
            cause -> {
              if (deadlines.hasTime(deadlineNanos)) {
                deadlines.afterPause(() -> insist(mark, step, deadlineNanos, done));
                return;
              }
              StuckTransaction what =
                  new StuckTransaction(mark, String.valueOf(cause.getMessage()));
              lastFailure.set(new Failure(what, timers.deadlineIn(STUCK_MILLIS)));
              done.failure(cause);
            }));
  }

  /** The last transaction that this node has recently failed to end; null for none. */
  @Nullable StuckTransaction stuck() {
    Failure last = lastFailure.get();
    return last != null && timers.nowNanos() - last.forgetNanos() < 0 ? last.what() : null;
  }

  private Claimant claimant() {
    return Claimant.of(state.self());
  }

  /** Looks for old entries in some of this node's ledgers; called by one thread. */
  void sweep() {
    if (local.store().size(Key.HIDDEN_DATABASE) == 0) {
      return;
    }
    for (int i = 0; i < SLOTS_PER_SWEEP; i++) {
      int slot = nextSlot;
      nextSlot = (slot + 1) % Slots.COUNT;
      if (leases.held(slot) != null) {
        local.stored(
            Ledger.keyOf(slot, state.region()),
            true,
            Completions.<@Nullable Entry>of(
                this::finishOld,
                cause -> LOG.warn("the ledger of slot {} cannot be read", slot, cause)));
      }
    }
  }

  private void finishOld(@Nullable Entry own) {
    HybridInstant now = local.hybridClock().now();
    for (Mark mark : new Ledger(local.visible(own)).marks(state.region())) {
      if (Math.abs(now.millisSince(mark.time())) > OLD_MILLIS) {
        decide(
            mark,
            Completions.of(
                found -> found.ifPresent(entry -> finish(mark, entry)),
                cause -> LOG.debug("a ledger did not answer", cause)));
      }
    }
  }
}
