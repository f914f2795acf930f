package dev.rondo.storage.rows;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bodies.RecentBodies;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.compression.CompressedBody;
import dev.rondo.storage.compression.Dictionaries;
import dev.rondo.storage.compression.DictionaryTrainer;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.BodyCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.RowWalk;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.UnreadableRows;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the bodies that a dictionary is trained on: the latest writes, and then rows of the
 * table. Only rows that exist count, so a deleted session never enters a dictionary. May wait for
 * the disk.
 */
public final class BodySampler {
  /** So many rows of the table are searched for bodies. */
  private static final int MAX_ROWS = 16 * RecentBodies.CAPACITY;

  private final BodyLog bodies;
  private final Table table;
  private final RowLookup lookup;
  private final PhysicalDatabases databases;
  private final UnreadableRows unreadable;

  public BodySampler(
      BodyLog bodies,
      Table table,
      RowLookup lookup,
      PhysicalDatabases databases,
      UnreadableRows unreadable) {
    this.bodies = bodies;
    this.table = table;
    this.lookup = lookup;
    this.databases = databases;
    this.unreadable = unreadable;
  }

  /** A sample; it is empty if there are fewer bodies than the minimum. */
  public Dictionaries.Sample take(int minBodies) {
    Chosen chosen = new Chosen();
    bodies.recent().since(0).forEach(write -> chosen.offer(write.key()));
    if (chosen.hasRoom()) {
      table.walkOnce(Family.ROWS, this::firstKeys).forEach(chosen::offer);
    }
    boolean isEnough = chosen.plain.size() >= minBodies || !chosen.hasRoom();
    return new Dictionaries.Sample(
        isEnough ? List.copyOf(chosen.plain.values()) : List.of(), chosen.sources);
  }

  /** The table is in the order of hashes, so its first rows are as good as random ones. */
  private List<Key> firstKeys(Table.Cursor cursor) {
    List<Key> found = new ArrayList<>();
    RowWalk rows = new RowWalk(cursor, unreadable);
    boolean more = rows.seek(new byte[0]);
    for (int i = 0; more && i < MAX_ROWS && found.size() < RecentBodies.CAPACITY; i++) {
      Key physical = rows.key();
      if (physical != null
          && isVisible(physical.database())
          && hasLoggedBody(rows.version(physical))) {
        found.add(physical);
      }
      more = rows.next();
    }
    return found;
  }

  private boolean isVisible(int physical) {
    int database = databases.current().logical(physical);
    return database >= 0 && database != Key.HIDDEN_DATABASE;
  }

  /** The present contents of a row as a plain body, so without the fields that a patch removed. */
  private byte @Nullable [] contentsOf(Key physical) {
    StoredRow head =
        isVisible(physical.database()) ? lookup.find(physical, false).row() : StoredRow.ABSENT;
    StoredRow row = hasLoggedBody(head) ? lookup.find(physical, true).row() : head;
    return hasLoggedBody(row) ? BodyCodec.encode(Body.NO_ID, row.entry()) : null;
  }

  private static boolean hasLoggedBody(StoredRow row) {
    Body body = row.body();
    return body != null && body.isLogged();
  }

  private final class Chosen {
    final Map<Key, byte[]> plain = new LinkedHashMap<>();
    final BitSet sources = new BitSet();
    int bytes;

    boolean hasRoom() {
      return plain.size() < RecentBodies.CAPACITY
          && bytes + CompressedBody.MAX_PLAIN_BYTES <= DictionaryTrainer.MAX_SAMPLE_BYTES;
    }

    void offer(Key physical) {
      byte[] body = hasRoom() && !plain.containsKey(physical) ? contentsOf(physical) : null;
      if (body != null && body.length <= CompressedBody.MAX_PLAIN_BYTES) {
        plain.put(physical, body);
        sources.set(physical.database());
        bytes += body.length;
      }
    }
  }
}
