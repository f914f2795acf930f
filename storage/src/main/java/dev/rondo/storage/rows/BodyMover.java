package dev.rondo.storage.rows;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bodies.BodyRecord;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.memory.RowMemory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves single bodies to the end of the body log. For threads that may wait for the disk. */
public final class BodyMover {

  private static final Logger LOG = LoggerFactory.getLogger(BodyMover.class);

  private final BodyLog bodies;
  private final RowMemory memory;
  private final RowLookup lookup;
  private final RowPublisher publisher;
  private final PhysicalDatabases databases;

  public BodyMover(
      BodyLog bodies,
      RowMemory memory,
      RowLookup lookup,
      RowPublisher publisher,
      PhysicalDatabases databases) {
    this.bodies = bodies;
    this.memory = memory;
    this.lookup = lookup;
    this.publisher = publisher;
    this.databases = databases;
  }

  /** What {@link #moves} needs of a key, which would take more memory. */
  public int rowHashOf(Key physical) {
    return memory.rowHashOf(physical);
  }

  /** Moves a body if its row still has it; false if it may be needed where it is. */
  public boolean moves(long position, int length, int rowHash) {
    BodyRecord cached = memory.bodyAt(position, rowHash);
    BodyRecord record =
        cached != null && cached.bytes().length == length ? cached : readOrNull(position, length);
    return record != null && lookup.whileLocked(record.key(), row -> moves(record, position, row));
  }

  private @Nullable BodyRecord readOrNull(long position, int length) {
    try {
      return bodies.read(position, length);
    } catch (StoreException e) {
      if (e.kind() != StoreException.Kind.CORRUPT) {
        throw e;
      }
      LOG.warn(
          "the body at position {} is damaged; its file stays until its key changes", position);
      return null;
    }
  }

  private boolean moves(BodyRecord record, long position, StoredRow row) {
    Body body = row.body();
    // a row that awaits its purge must not change, because its id is given to another one
    if (body != null && body.isAt(position) && databases.isKept(record.key().database())) {
      publisher.publish(RowChange.moveBody(record.key(), row, bodies.append(record)));
    }
    return !row.isUnreadable();
  }
}
