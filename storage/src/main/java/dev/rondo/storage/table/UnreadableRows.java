package dev.rondo.storage.table;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rows that could not be read since the store was opened, and have not been replaced; and the
 * slots in which a file is damaged, so that scans skip some rows. Each is logged once. This is only
 * a list: whether a row can be read is decided by its bytes each time. Thread-safe.
 */
public final class UnreadableRows {
  /** More rows are not remembered; they are found again when some were replaced. */
  static final int MAX_ROWS = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(UnreadableRows.class);

  private final PhysicalDatabases databases;
  private final BiConsumer<Key, byte[]> quarantine;

  /** By physical key. */
  private final Set<Key> rows = ConcurrentHashMap.newKeySet();

  @GuardedBy("damagedSlots")
  private final BitSet damagedSlots = new BitSet();

  private volatile boolean anyDamage;

  /**
   * @param quarantine keeps the bytes of a row for people to examine
   */
  public UnreadableRows(PhysicalDatabases databases, BiConsumer<Key, byte[]> quarantine) {
    this.databases = databases;
    this.quarantine = quarantine;
  }

  /**
   * A row, or a page of its collection, cannot be read.
   *
   * @param bytes the stored bytes; null when there are none, or the disk returns an error
   */
  public void found(Key physical, byte @Nullable [] bytes) {
    if (rows.size() < MAX_ROWS && rows.add(physical)) {
      LOG.error("{} cannot be read; all other keys can", logical(physical));
      if (bytes != null) {
        quarantine.accept(logical(physical), bytes);
      }
    }
  }

  /** As {@link #found}; returns the exception for the caller. */
  public StoreException failure(Key physical, byte @Nullable [] bytes) {
    found(physical, bytes);
    return StoreException.unreadable(logical(physical));
  }

  private Key logical(Key physical) {
    int database = databases.current().logical(physical.database());
    return database < 0 ? physical : physical.inDatabase(database);
  }

  /** A row is stored at a wrong position, where it cannot be found by its key; it is ignored. */
  void foundMisplaced(byte[] rowKey) {
    LOG.warn("a row without a valid key is skipped: {}", Key.digest(rowKey));
  }

  /**
   * Rows between two positions cannot be read.
   *
   * @param from see {@link dev.rondo.storage.store.ScanChunk#cursorAt}
   * @param to from this position on rows can be read
   */
  void foundDamage(long from, long to) {
    int first = (int) (from >>> 32);
    int last = (int) Math.min(Slots.COUNT - 1, (to - 1) >>> 32);
    synchronized (damagedSlots) {
      if (damagedSlots.nextClearBit(first) > last) {
        return;
      }
      damagedSlots.set(first, last + 1);
      anyDamage = true;
    }
    LOG.error(
        "a file is damaged: scans skip keys of slots {} to {}. It cannot be repaired in place:"
            + " replace this node, or restore its data",
        first,
        last);
  }

  /** Whether no damage is known in some slots. */
  public boolean isWhole(int firstSlot, int lastSlot) {
    if (!anyDamage) {
      return true;
    }
    synchronized (damagedSlots) {
      int damaged = damagedSlots.nextSetBit(firstSlot);
      return damaged < 0 || damaged > lastSlot;
    }
  }

  /** A row was replaced, or can be read after all. */
  public void forget(Key physical) {
    if (!rows.isEmpty()) {
      rows.remove(physical);
    }
  }

  /** The rows, by physical key. */
  public Set<Key> physicalKeys() {
    return rows;
  }

  /** The rows, by the keys that clients use, without those of flushed databases. */
  public List<Key> keys() {
    List<Key> keys = new ArrayList<>();
    DatabaseMap map = databases.current();
    for (Key physical : rows) {
      int database = map.logical(physical.database());
      if (database >= 0) {
        keys.add(physical.inDatabase(database));
      }
    }
    return keys;
  }
}
