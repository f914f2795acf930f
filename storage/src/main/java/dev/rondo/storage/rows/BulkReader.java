package dev.rondo.storage.rows;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bodies.BodyRecord;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.BodyCodec;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.BulkReads;
import java.util.BitSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads rows without caching them, one by one or in the order of the body log. Thread-safe. */
public final class BulkReader implements BulkReads {
  /** The read amplification of single reads: a body of 2 KB takes 1.5 blocks of 4 KB on average. */
  private static final int SINGLE_READ_FACTOR = 3;

  private final RowOperations rows;
  private final RowLookup lookup;
  private final BodyLog bodies;
  private final PhysicalDatabases databases;
  private final RowCounts counts;

  public BulkReader(
      RowOperations rows,
      RowLookup lookup,
      BodyLog bodies,
      PhysicalDatabases databases,
      RowCounts counts) {
    this.rows = rows;
    this.lookup = lookup;
    this.bodies = bodies;
    this.databases = databases;
    this.counts = counts;
  }

  @Override
  public void peek(Key key, Consumer<Entry> reader) {
    rows.peek(key, reader);
  }

  @Override
  public boolean isBodyScanCheaper(double share) {
    long logBytes = bodies.diskBytes();
    long plainBytes = logBytes + bodies.usage().savedBytes();
    // a single read takes whole blocks, however well the body is compressed
    return plainBytes > counts.bytes() / 2
        && logBytes < SINGLE_READ_FACTOR * share * counts.bytes();
  }

  @Override
  public long scanBodies(BitSet slots, long cursor, int maxBytes, BiConsumer<Key, Entry> reader) {
    return bodies.readInOrder(
        cursor,
        maxBytes,
        (record, position) -> {
          if (slots.get(record.key().slot())) {
            readIfLive(record, position, reader);
          }
        });
  }

  private void readIfLive(BodyRecord record, long position, BiConsumer<Key, Entry> reader) {
    DatabaseMap map = databases.current();
    int database = map.logical(record.key().database());
    StoredRow head = database < 0 ? StoredRow.ABSENT : lookup.find(record.key(), false).row();
    Body body = head.body();
    // ids of emptied databases are used again
    if (body != null && body.isAt(position) && map == databases.current()) {
      byte[] plain = bodies.dictionaries().plain(record.body());
      if (plain != null) {
        reader.accept(
            record.key().inDatabase(database),
            BodyCodec.decode(head, ByteCursor.wrap(plain)).entry());
      }
    }
  }

  @Override
  public long bodyBytesFrom(long cursor) {
    return bodies.bytesFrom(cursor);
  }
}
