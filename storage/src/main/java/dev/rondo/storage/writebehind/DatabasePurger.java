package dev.rondo.storage.writebehind;

import dev.rondo.storage.background.JobAccount;
import dev.rondo.storage.background.JobSteps;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.commit.CommitQueue;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.memory.RowMemory;
import dev.rondo.storage.rows.RowPublisher;
import dev.rondo.storage.rows.SlotDropper;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.RowWalk;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.UnreadableRows;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;

/**
 * Deletes the rows of dropped databases, so that their ids can be used again. They are distributed
 * over all slots, so this reads all rows, in limited steps. Clients cannot see these rows, so their
 * deletion is not logged.
 *
 * <p>A single node keeps tombstones only while a flush of their database can be undone. The same
 * pass purges them afterwards.
 */
public final class DatabasePurger {
  private static final int STEP_ROWS = 1024;
  private static final byte[] END = {};

  private final TableWriter writer;
  private final Table table;
  private final BodyLog bodies;
  private final RowMemory memory;
  private final RowPublisher publisher;
  private final CommitQueue commits;
  private final StripedLocks locks;
  private final PhysicalDatabases databases;
  private final UnreadableRows unreadable;
  private final SlotDropper dropper;
  private final BiPredicate<Key, Entry> mayPurge;
  private final JobAccount account;

  /** The number of clients that wait for a purge. */
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * @param mayPurge whether no other replica needs a tombstone
   */
  public DatabasePurger(
      TableWriter writer,
      Table table,
      BodyLog bodies,
      RowMemory memory,
      RowPublisher publisher,
      CommitQueue commits,
      StripedLocks locks,
      PhysicalDatabases databases,
      UnreadableRows unreadable,
      SlotDropper dropper,
      BiPredicate<Key, Entry> mayPurge,
      JobAccount account) {
    this.account = account;
    this.dropper = dropper;
    this.mayPurge = mayPurge;
    this.writer = writer;
    this.table = table;
    this.bodies = bodies;
    this.memory = memory;
    this.publisher = publisher;
    this.commits = commits;
    this.locks = locks;
    this.databases = databases;
    this.unreadable = unreadable;
  }

  /** As {@link #purge}, without waiting for the budget, also in a purge that is in progress. */
  public void purgeForClient() {
    waiting.incrementAndGet();
    try {
      purge();
    } finally {
      waiting.decrementAndGet();
    }
  }

  /** Purges the dropped databases that are not retained; for a thread that may wait long. */
  public synchronized void purge() {
    long removals = databases.removals();
    BitSet ids = databases.current().purgeable();
    if (ids.isEmpty() || commits.failure() != null) {
      return;
    }
    // from here on only the table has rows of these databases
    writer.writeAll();
    JobSteps steps = account.steps(() -> waiting.get() > 0);
    byte[] next = RowKey.firstAt(0);
    while (next.length > 0 && removals == databases.removals()) {
      byte[] from = next;
      List<Key> tombstones = new ArrayList<>();
      next =
          writer.change(batch ->
              removals == databases.removals() ? deleteSome(batch, from, ids, tombstones) : END);
      purgeTombstones(tombstones);
      steps.pause();
    }
    // the ids may be used at once, so the old rows must not return after a crash
    table.flush();
    release(ids, removals);
  }

  /**
   * Deletes the next rows; returns where to continue, {@link #END} at the end.
   *
   * @param tombstones receives those of other databases that are not needed any more
   */
  private byte[] deleteSome(TableBatch batch, byte[] from, BitSet ids, List<Key> tombstones) {
    return table.walk(
        Family.ROWS,
        iterator -> {
          RowWalk rows = new RowWalk(iterator, unreadable);
          int passed = 0;
          for (boolean more = rows.seek(from); more; more = rows.next()) {
            if (passed++ == STEP_ROWS) {
              return rows.rowKey();
            }
            int id = RowKey.database(rows.rowKey());
            Key physical = ids.get(id) || isFinal(id) ? rows.key() : null;
            if (physical != null && ids.get(id)) {
              delete(physical, rows.version(physical), batch);
            } else if (physical != null && isSpent(physical, rows.version(physical).entry())) {
              tombstones.add(physical);
            }
          }
          return END;
        });
  }

  /** Whether a physical database is in use, and none of its flushes can be undone. */
  private boolean isFinal(int id) {
    DatabaseMap map = databases.current();
    int database = map.logical(id);
    return database >= 0 && !map.retention().has(database);
  }

  private boolean isSpent(Key physical, Entry entry) {
    return entry.isTombstone() && isFinal(physical.database()) && mayPurge.test(physical, entry);
  }

  private void purgeTombstones(List<Key> tombstones) {
    if (!tombstones.isEmpty()) {
      tombstones.forEach(physical -> dropper.dropIf(physical, entry -> isSpent(physical, entry)));
      commits.commitAndWait();
      if (writer.isBehind()) {
        writer.writeAll();
      }
    }
  }

  private void delete(Key physical, StoredRow row, TableBatch batch) {
    batch.deleteDropped(physical, row);
    Body body = row.body();
    bodies.release(body);
    if (body != null && body.isLogged()) {
      bodies.garbage().count(body);
    }
    memory.forget(physical);
    unreadable.forget(physical);
  }

  /** Releases the ids, unless everything was removed meanwhile: then they may be in use again. */
  private void release(BitSet ids, long removals) {
    locks.lockExclusively();
    try {
      if (removals == databases.removals()) {
        memory.purged(ids);
        DatabaseMap map = databases.current().purged(ids);
        publisher.publish(StripedLocks.allStripes(), List.of(new BatchOperation.MapDatabases(map)));
      }
    } finally {
      locks.unlockExclusively();
    }
  }
}
