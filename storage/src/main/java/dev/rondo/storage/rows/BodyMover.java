package dev.rondo.storage.rows;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bodies.BodyRecord;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.compression.Dictionaries;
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

  /** A move that is meant to free disk space must not take much more than the collector expects. */
  private static final double MAX_GROWTH = 1.5;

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

  /**
   * Moves a body if its row still has it; false if it may be needed where it is.
   *
   * @param rewrites whether it has to leave a retired dictionary, even if it grows much
   */
  public boolean moves(long position, int length, int rowHash, boolean rewrites) {
    BodyRecord cached = memory.bodyAt(position, rowHash);
    BodyRecord record =
        cached != null && cached.bytes().length == length ? cached : readOrNull(position, length);
    return record != null
        && lookup.whileLocked(record.key(), row -> moves(record, position, row, rewrites));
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

  private boolean moves(BodyRecord record, long position, StoredRow row, boolean rewrites) {
    Body body = row.body();
    // a row that awaits its purge must not change, because its id is given to another one
    if (body != null && body.isAt(position) && databases.isKept(record.key().database())) {
      byte[] recompressed = recompress(record, body, rewrites);
      Body moved =
          bodies.append(recompressed == null ? record : BodyRecord.of(record.key(), recompressed));
      RowChange change = RowChange.moveBody(record.key(), row, moved);
      if (recompressed != null) {
        change.encodedBody(recompressed);
      }
      bodies.usage().remove(body);
      publisher.publish(change);
    }
    return !row.isUnreadable();
  }

  /** The body as a new write would store it; null if it is to be copied as it is. */
  private byte @Nullable [] recompress(BodyRecord record, Body body, boolean rewrites) {
    Dictionaries dictionaries = bodies.dictionaries();
    if (body.dictionary() == dictionaries.currentId() || !(rewrites || dictionaries.hasCurrent())) {
      return null;
    }
    byte[] stored = dictionaries.recompress(record.key(), record.body());
    return stored != null && (rewrites || stored.length <= MAX_GROWTH * body.recordBytes())
        ? stored
        : null;
  }
}
