package dev.rondo.cluster.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.coordinator.CoordinatedWrites;
import dev.rondo.cluster.coordinator.WriteAdmission;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.transport.FieldWriter;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Mark;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

  private final Timers timers;
  private final Deadlines deadlines;
  private final CoordinatedWrites coordinated;

  @GuardedBy("this")
  private final Map<Key, List<Mark>> finished = new LinkedHashMap<>();

  @GuardedBy("this")
  private long dueNanos;

  LedgerService(Timers timers, Deadlines deadlines, CoordinatedWrites coordinated) {
    this.timers = timers;
    this.deadlines = deadlines;
    this.coordinated = coordinated;
  }

  void enter(HolderRequest.Enter asked, Completion<HolderReply> done) {
    Mark mark = asked.mark();
    List<Mark> leaving = takeFinished(Ledger.keyOf(mark));
    update(
        Ledger.keyOf(mark),
        asked.claimant().level(),
        asked.changes().length,
        (ledger, edits) -> {
          leaving.forEach(earlier -> ledger.remove(earlier, edits));
          long closed = ledger.closedUpTo(mark);
          if (mark.time() <= closed) {
            return new HolderReply(
                HolderReply.Status.CONFLICT, new FieldWriter().i64(closed).done());
          }
          Ledger.enter(mark, asked.changes(), edits);
          return HolderReply.DONE;
        },
        done);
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

  private void update(
      Key key,
      Level level,
      long bytes,
      BiFunction<Ledger, ElementEdits, HolderReply> work,
      Completion<HolderReply> done) {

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
