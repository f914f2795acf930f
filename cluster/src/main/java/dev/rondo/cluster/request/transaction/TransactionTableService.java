package dev.rondo.cluster.request.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.request.coordinator.CoordinatedWrites;
import dev.rondo.cluster.request.coordinator.WriteAdmission;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.WriteIntent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the transaction tables of the slots whose leases this node holds. Thread-safe.
 */
final class TransactionTableService {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionTableService.class);

  /**
   * How long finished records wait for their removal. A record is removed by the next commit in its
   * table. The remaining ones are removed together after this time, so that their writes share
   * batches.
   */
  private static final long FORGET_MILLIS = 1000;

  /**
   * Once this many tables have finished records, these are removed without waiting, because the
   * writes already fill their batches.
   */
  private static final int ENOUGH_TABLES = 32;

  private final Timers timers;

  private final Deadlines deadlines;
  private final CoordinatedWrites coordinated;

  @GuardedBy("this")
  private final Map<Key, List<WriteIntent>> finished = new LinkedHashMap<>();

  @GuardedBy("this")
  private long dueNanos;

  TransactionTableService(Timers timers, Deadlines deadlines, CoordinatedWrites coordinated) {
    this.timers = timers;

    this.deadlines = deadlines;
    this.coordinated = coordinated;
  }

  /** Adds a transaction record. The same write removes the finished ones of its table. */
  void enter(LeaseholderRequest.Enter asked, Completion<LeaseholderReply> done) {
    Key key = TransactionTable.keyOf(asked.intent());
    List<WriteIntent> leaving = takeFinished(key);
    update(
        key,
        asked.lockOwner().level(),
        asked.changes().length,
        (table, edits) -> {
          leaving.forEach(earlier -> table.remove(earlier, edits));
          return enterUnlessClosed(asked, table, edits);
        },
        done);
  }

  private static LeaseholderReply enterUnlessClosed(
      LeaseholderRequest.Enter asked, TransactionTable table, ElementEdits edits) {
    WriteIntent intent = asked.intent();
    long closed = table.closedUpTo(intent);
    if (intent.time() <= closed) {
      return new LeaseholderReply(
          LeaseholderReply.Status.CONFLICT, new FieldWriter().i64(closed).done());
    }
    TransactionTable.enter(intent, asked.changes(), edits);
    return LeaseholderReply.DONE;
  }

  void decide(LeaseholderRequest.Decide asked, Completion<LeaseholderReply> done) {
    WriteIntent intent = asked.intent();
    update(
        TransactionTable.keyOf(intent),
        Level.Named.QUORUM,
        0,
        (table, edits) -> {
          byte[] entry = table.entryOf(intent);
          if (entry.length > 0) {
            return LeaseholderReply.of(entry);
          }
          if (table.closedUpTo(intent) < intent.time()) {
            TransactionTable.close(intent, edits);
          }
          return LeaseholderReply.CONFLICT;
        },
        done);
  }

  synchronized void forget(WriteIntent intent) {
    if (finished.isEmpty()) {
      dueNanos = timers.deadlineIn(FORGET_MILLIS);
    }
    finished.computeIfAbsent(TransactionTable.keyOf(intent), _ -> new ArrayList<>(1)).add(intent);
  }

  private synchronized List<WriteIntent> takeFinished(Key key) {
    List<WriteIntent> taken = finished.remove(key);
    return taken == null ? List.of() : taken;
  }

  /**
   * Removes the records of finished transactions when that is due. If the write fails, the {@link
   * Resolver} removes them later.
   */
  void tick(long nowNanos) {
    List<Key> due;
    synchronized (this) {
      boolean isDue = nowNanos - dueNanos >= 0 || finished.size() >= ENOUGH_TABLES;
      due = isDue ? List.copyOf(finished.keySet()) : List.of();
    }
    for (Key key : due) {
      List<WriteIntent> leaving = takeFinished(key);
      update(
          key,
          Level.Named.QUORUM,
          0,
          (table, edits) -> {
            leaving.forEach(intent -> table.remove(intent, edits));
            return LeaseholderReply.DONE;
          },
          Completions.of(
              _ -> {},
              cause -> LOG.debug("finished transactions stay in a transaction table", cause)));
    }
  }

  private <T> void update(
      Key key,
      Level level,
      long bytes,
      BiFunction<TransactionTable, ElementEdits, T> work,
      Completion<T> done) {

    coordinated.update(
        new WriteAdmission.Request(
            List.of(key), null, level, WriteAdmission.Mode.LEASED_HIDDEN, deadlines.of(0, bytes)),
        (current, _) -> {
          ElementEdits edits = new ElementEdits();
          return Change.edit(
              work.apply(new TransactionTable(current), edits), DataType.HASH, edits);
        },
        done);
  }
}
