package dev.rondo.storage.rows;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bodies.BodyRecord;
import dev.rondo.storage.bodies.RecentBodies;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.compression.CompressedBody;
import dev.rondo.storage.compression.Dictionaries;
import dev.rondo.storage.compression.DictionaryTrainer;
import dev.rondo.storage.compression.ValueKind;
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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Chooses the bodies that a dictionary is trained on: the latest writes, and then rows of the
 * table. Only rows that exist count, so a deleted session never enters a dictionary. Incompressible
 * {@linkplain ValueKind kinds of values} are left out, because they would crowd out the others. May
 * wait for the disk.
 */
public final class BodySampler {
  /** The most rows of the table that are searched for bodies. */
  private static final int MAX_ROWS = 16 * RecentBodies.CAPACITY;

  /** The number of bodies of one kind that are tested to decide whether it is compressible. */
  private static final int TRIAL_BODIES = 16;

  private final BodyLog bodies;
  private final Table table;
  private final RowLookup lookup;
  private final PhysicalDatabases databases;
  private final UnreadableRows unreadable;
  private volatile BitSet incompressible = new BitSet();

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

  /** Takes a sample, which is empty if there are fewer bodies than the minimum. */
  public Dictionaries.Sample take(int minBodies) {
    Chosen chosen = new Chosen();
    bodies.recent().since(0).forEach(write -> chosen.offer(write.key()));
    if (chosen.hasRoom()) {
      table.walkOnce(Family.ROWS, cursor -> firstKeys(cursor, chosen)).forEach(chosen::offer);
    }
    boolean isEnough = chosen.plain.size() >= minBodies || !chosen.hasRoom();
    incompressible = chosen.excluded;
    return new Dictionaries.Sample(
        isEnough ? List.copyOf(chosen.plain.values()) : List.of(), chosen.sources);
  }

  /** Whether the last sample has left out the kind of a body. */
  public boolean isIncompressible(Key physical, Body body) {
    return incompressible.get(kindOf(physical, body));
  }

  private static int kindOf(Key physical, Body body) {
    return ValueKind.of(physical, BodyRecord.plainBytes(physical, body));
  }

  /**
   * Returns the keys of the table's first suitable rows. The table is in hash order, so these are
   * as good as random ones.
   */
  private List<Key> firstKeys(Table.Cursor cursor, Chosen chosen) {
    List<Key> found = new ArrayList<>();
    RowWalk rows = new RowWalk(cursor, unreadable);
    boolean more = rows.seek(new byte[0]);
    for (int i = 0; more && i < MAX_ROWS && found.size() < RecentBodies.CAPACITY; i++) {
      Key physical = rows.key();
      if (physical != null
          && isVisible(physical.database())
          && chosen.wants(physical, rows.version(physical))) {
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

  private final class Chosen {
    final Map<Key, byte[]> plain = new LinkedHashMap<>();
    final Map<Integer, List<Key>> byKind = new HashMap<>();
    final BitSet excluded = new BitSet();
    final BitSet sources = new BitSet();
    int bytes;

    boolean hasRoom() {
      return plain.size() < RecentBodies.CAPACITY
          && bytes + CompressedBody.MAX_PLAIN_BYTES <= DictionaryTrainer.MAX_SAMPLE_BYTES;
    }

    boolean wants(Key physical, StoredRow row) {
      Body body = row.body();
      return body != null && body.isLogged() && !excluded.get(kindOf(physical, body));
    }

    void offer(Key physical) {
      if (hasRoom()
          && !plain.containsKey(physical)
          && isVisible(physical.database())
          && wants(physical, lookup.find(physical, false).row())) {
        StoredRow row = lookup.find(physical, true).row();
        if (wants(physical, row)) {
          add(physical, row);
        }
      }
    }

    /** Adds the current contents of a row, which exclude the fields that a patch has removed. */
    private void add(Key physical, StoredRow row) {
      byte[] body = BodyCodec.encode(Body.NO_ID, row.entry());
      if (body.length > CompressedBody.MAX_PLAIN_BYTES) {
        return;
      }
      plain.put(physical, body);
      sources.set(physical.database());
      bytes += body.length;
      int kind = kindOf(physical, Objects.requireNonNull(row.body()));
      List<Key> keys = byKind.computeIfAbsent(kind, _ -> new ArrayList<>());
      keys.add(physical);
      if (keys.size() == TRIAL_BODIES
          && !DictionaryTrainer.areCompressible(keys.stream().map(plain::get).toList())) {
        excluded.set(kind);
        keys.forEach(key -> bytes -= Objects.requireNonNull(plain.remove(key)).length);
      }
    }
  }
}
