package dev.rondo.storage.writeback;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.commit.CommitQueue;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.memory.RowMemory;
import dev.rondo.storage.rows.RowPublisher;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.RowWalk;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.UnreadableRows;
import java.util.BitSet;
import java.util.List;

/**
 * Deletes the rows of dropped databases, so that their ids can be used again. They are distributed
 * over all slots, so this reads all rows, in limited steps. Clients cannot see these rows, so their
 * deletion is not logged.
 */
public final class DatabasePurger {
  private static final int STEP_ROWS = 2048;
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

  public DatabasePurger(
      TableWriter writer,
      Table table,
      BodyLog bodies,
      RowMemory memory,
      RowPublisher publisher,
      CommitQueue commits,
      StripedLocks locks,
      PhysicalDatabases databases,
      UnreadableRows unreadable) {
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

  /** Purges all dropped databases; for a thread that may wait long. */
  public synchronized void purge() {
    if (!databases.current().hasDropped() || commits.failure() != null) {
      return;
    }
    long removals = databases.removals();
    BitSet ids = databases.current().dropped();
    // from here on only the table has rows of these databases
    writer.writeAll();
    byte[] next = RowKey.firstAt(0);
    while (next.length > 0 && removals == databases.removals()) {
      byte[] from = next;
      next =
          writer.change(
              batch -> removals == databases.removals() ? deleteSome(batch, from, ids) : END);
    }
    // the ids may be used at once, so the old rows must not return after a crash
    table.flush();
    release(ids, removals);
  }

  /** Deletes the next rows; returns where to continue, {@link #END} at the end. */
  private byte[] deleteSome(TableBatch batch, byte[] from, BitSet ids) {
    return table.walk(
        Family.ROWS,
        iterator -> {
          RowWalk rows = new RowWalk(iterator, unreadable);
          int passed = 0;
          for (boolean more = rows.seek(from); more; more = rows.next()) {
            if (passed++ == STEP_ROWS) {
              return rows.rowKey();
            }
            Key physical = ids.get(RowKey.database(rows.rowKey())) ? rows.key() : null;
            if (physical != null) {
              delete(physical, rows.version(physical), batch);
            }
          }
          return END;
        });
  }

  private void delete(Key physical, StoredRow row, TableBatch batch) {
    batch.deleteDropped(physical, row);
    bodies.release(row.body());
    memory.forget(physical);
    unreadable.forget(physical);
  }

  /** Releases the ids, unless everything was removed meanwhile: then they may be in use again. */
  private void release(BitSet ids, long removals) {
    locks.lockExclusively();
    try {
      if (removals == databases.removals()) {
        DatabaseMap map = databases.current().purged(ids);
        publisher.publish(StripedLocks.allStripes(), List.of(new BatchOperation.MapDatabases(map)));
      }
    } finally {
      locks.unlockExclusively();
    }
  }
}
