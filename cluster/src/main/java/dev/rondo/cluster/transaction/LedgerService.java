package dev.rondo.cluster.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.coordinator.CoordinatedWrites;
import dev.rondo.cluster.coordinator.WriteAdmission;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.transport.FieldWriter;
import dev.rondo.cluster.transport.Iterations;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Mark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes the ledgers of the slots whose leases this node holds. Thread-safe. */
final class LedgerService {
  private static final Logger LOG = LoggerFactory.getLogger(LedgerService.class);

  /**
   * A finished transaction leaves its ledger with the next commit there. The others leave together
   * after this time, so that their writes share batches.
   */
  private static final long FORGET_MILLIS = 1000;

  /** So many ledgers fill their batches, so they need not wait for more. */
  private static final int ENOUGH_LEDGERS = 32;

  private static final int MAX_BATCHED_BYTES = 8 << 10;

  private record Target(Key ledger, Level level) {}

  private record Entering(HolderRequest.Enter asked, Completion<HolderReply> done) {}

  private final Timers timers;
  private final Iterations iterations;
  private final Deadlines deadlines;
  private final CoordinatedWrites coordinated;

  @GuardedBy("this")
  private final Map<Key, List<Mark>> finished = new LinkedHashMap<>();

  @GuardedBy("this")
  private long dueNanos;

  @GuardedBy("this")
  private final Map<Target, List<Entering>> batches = new HashMap<>();

  LedgerService(
      Timers timers, Iterations iterations, Deadlines deadlines, CoordinatedWrites coordinated) {
    this.timers = timers;
    this.iterations = iterations;
    this.deadlines = deadlines;
    this.coordinated = coordinated;
  }

  /** The small commits that an event loop gets in one iteration share a write of their ledger. */
  void enter(HolderRequest.Enter asked, Completion<HolderReply> done) {
    Target target = new Target(Ledger.keyOf(asked.mark()), asked.claimant().level());
    Entering commit = new Entering(asked, done);
    if (asked.changes().length > MAX_BATCHED_BYTES
        || iterations.currentLoop() == Iterations.NO_LOOP) {
      enterAll(target, List.of(commit));
    } else if (beginsBatch(target, commit)) {
      iterations.later(Duration.ZERO, () -> enterAll(target, takeBatch(target)));
    }
  }

  private synchronized boolean beginsBatch(Target target, Entering commit) {
    List<Entering> batch = batches.computeIfAbsent(target, first -> new ArrayList<>());
    batch.add(commit);
    return batch.size() == 1;
  }

  private synchronized List<Entering> takeBatch(Target target) {
    return Objects.requireNonNull(batches.remove(target));
  }

  private void enterAll(Target target, List<Entering> batch) {
    List<Mark> leaving = takeFinished(target.ledger());
    this.<List<HolderReply>>update(
        target.ledger(),
        target.level(),
        batch.stream().mapToLong(commit -> commit.asked().changes().length).sum(),
        (ledger, edits) -> {
          leaving.forEach(earlier -> ledger.remove(earlier, edits));
          List<HolderReply> replies = new ArrayList<>(batch.size());
          batch.forEach(commit -> replies.add(enterUnlessClosed(commit.asked(), ledger, edits)));
          return replies;
        },
        Completions.of(
            replies -> {
              for (int i = 0; i < batch.size(); i++) {
                batch.get(i).done().success(replies.get(i));
              }
            },
            cause -> batch.forEach(commit -> commit.done().failure(cause))));
  }

  private static HolderReply enterUnlessClosed(
      HolderRequest.Enter asked, Ledger ledger, ElementEdits edits) {
    Mark mark = asked.mark();
    long closed = ledger.closedUpTo(mark);
    if (mark.time() <= closed) {
      return new HolderReply(HolderReply.Status.CONFLICT, new FieldWriter().i64(closed).done());
    }
    Ledger.enter(mark, asked.changes(), edits);
    return HolderReply.DONE;
  }

  void decide(HolderRequest.Decide asked, Completion<HolderReply> done) {
    Mark mark = asked.mark();
    update(
        Ledger.keyOf(mark),
        Level.Named.QUORUM,
        0,
        (ledger, edits) -> {
          byte[] entry = ledger.entryOf(mark);
          if (entry.length > 0) {
            return HolderReply.of(entry);
          }
          if (ledger.closedUpTo(mark) < mark.time()) {
            Ledger.close(mark, edits);
          }
          return HolderReply.CONFLICT;
        },
        done);
  }

  synchronized void forget(Mark mark) {
    if (finished.isEmpty()) {
      dueNanos = timers.deadlineIn(FORGET_MILLIS);
    }
    finished.computeIfAbsent(Ledger.keyOf(mark), key -> new ArrayList<>(1)).add(mark);
  }

  private synchronized List<Mark> takeFinished(Key key) {
    List<Mark> taken = finished.remove(key);
    return taken == null ? List.of() : taken;
  }

  /** Removes the finished transactions that are due. After a failure the {@link Resolver} does. */
  void tick(long nowNanos) {
    List<Key> due;
    synchronized (this) {
      boolean isDue = nowNanos - dueNanos >= 0 || finished.size() >= ENOUGH_LEDGERS;
      due = isDue ? List.copyOf(finished.keySet()) : List.of();
    }
    for (Key key : due) {
      List<Mark> leaving = takeFinished(key);
      update(
          key,
          Level.Named.QUORUM,
          0,
          (ledger, edits) -> {
            leaving.forEach(mark -> ledger.remove(mark, edits));
            return HolderReply.DONE;
          },
          Completions.of(
              removed -> {}, cause -> LOG.debug("finished transactions stay in a ledger", cause)));
    }
  }

  private <T> void update(
      Key key,
      Level level,
      long bytes,
      BiFunction<Ledger, ElementEdits, T> work,
      Completion<T> done) {

    coordinated.update(
        new WriteAdmission.Request(
            List.of(key), null, level, WriteAdmission.Mode.LEASED, deadlines.of(0, bytes)),
        (current, nowMillis) -> {
          ElementEdits edits = new ElementEdits();
          return Change.edit(work.apply(new Ledger(current), edits), DataType.HASH, edits);
        },
        done);
  }
}
