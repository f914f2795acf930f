package dev.rondo.storage.rows;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bodies.BodyRecord;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.rows.RowLookup.Loaded;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Moves single bodies to the end of the body log. For threads that may wait for the disk. */
public final class BodyMover {
  /** Decides how a moved body is stored. It runs under the lock of the body's key. */
  public interface Recoder {
    Recoder COPY = (record, body) -> null;

    /** The body's new stored form; null if it is to be copied as it is. */
    byte @Nullable [] recode(BodyRecord record, Body body);
  }

  private final BodyLog bodies;
  private final RowLookup lookup;
  private final RowPublisher publisher;
  private final PhysicalDatabases databases;

  public BodyMover(
      BodyLog bodies, RowLookup lookup, RowPublisher publisher, PhysicalDatabases databases) {
    this.bodies = bodies;
    this.lookup = lookup;
    this.publisher = publisher;
    this.databases = databases;
  }

  /** Reads what {@link #moves} needs of a row; takes no lock. */
  public Loaded head(Key physical) {
    return lookup.find(physical, false);
  }

  /**
   * Moves a body if its row still has it; false if it may be needed where it is.
   *
   * @param head may be stale
   * @param record null if it is damaged
   * @param appended receives the length of the new record
   */
  public boolean moves(
      Loaded head,
      long position,
      @Nullable BodyRecord record,
      Recoder recoder,
      LongConsumer appended) {
    return lookup.whileLocked(
        head,
        row -> {
          Body body = row.body();
          // a row that awaits its purge must not change, because its id is given to another one
          if (body == null || !body.isAt(position) || !databases.isKept(head.key().database())) {
            return !row.isUnreadable();
          }
          if (record != null) {
            appended.accept(move(record, row, body, recoder));
          }
          return record != null;
        });
  }

  private int move(BodyRecord record, StoredRow row, Body body, Recoder recoder) {
    byte[] recoded = recoder.recode(record, body);
    Body moved = bodies.append(recoded == null ? record : BodyRecord.of(record.key(), recoded));
    RowChange change = RowChange.moveBody(record.key(), row, moved);
    if (recoded != null) {
      change.encodedBody(recoded);
    }
    bodies.usage().remove(body);
    publisher.publish(change);
    return moved.recordBytes();
  }
}
