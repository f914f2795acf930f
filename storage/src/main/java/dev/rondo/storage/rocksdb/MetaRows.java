package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.SlotLeaves;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;

/** The rows of the column family {@code meta}, and how they are read when a store opens. */
final class MetaRows {
  static final byte[] DATABASES = "databases".getBytes(StandardCharsets.US_ASCII);

  static final byte[] LAST_MOVE = "moved".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] FORMAT = "format".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] COUNT = "count".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] OVERFLOWN = "overflown".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] SETTLED = "settled".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] LEAVES = "leaves".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] OPENS = "opens".getBytes(StandardCharsets.US_ASCII);

  private MetaRows() {}

  /** The key of a physical database's counts. */
  static byte[] countKey(int id) {
    byte[] key = new byte[COUNT.length + 1];
    System.arraycopy(COUNT, 0, key, 0, COUNT.length);
    key[COUNT.length] = (byte) id;
    return key;
  }

  /** The key of the mark that hints for a node were dropped. */
  static byte[] overflownKey(long target) {
    return ByteBuffer.allocate(OVERFLOWN.length + Long.BYTES)
        .put(OVERFLOWN)
        .putLong(target)
        .array();
  }

  /** Reads the nodes with that mark. */
  static void forEachOverflown(RocksIterator rows, LongConsumer node) {
    for (rows.seek(OVERFLOWN); rows.isValid(); rows.next()) {
      byte[] key = rows.key();
      if (key.length != OVERFLOWN.length + Long.BYTES
          || !Arrays.equals(Arrays.copyOf(key, OVERFLOWN.length), OVERFLOWN)) {
        return;
      }
      node.accept(ByteBuffer.wrap(key).getLong(OVERFLOWN.length));
    }
  }

  /** The key of the event up to which a slot is settled. */
  static byte[] settledKey(int slot) {
    return slotKey(SETTLED, slot);
  }

  private static byte[] slotKey(byte[] name, int slot) {
    return ByteBuffer.allocate(name.length + Short.BYTES).put(name).putShort((short) slot).array();
  }

  /** Reads the events up to which slots are settled. */
  static void readSettled(RocksFiles files, SettledSlots into) {
    into.clear();
    forEachSlot(files, SETTLED, (slot, value) -> into.set(slot, value.getLong()));
  }

  /** Receives a row about a slot. */
  private interface OfSlot {
    void accept(int slot, ByteBuffer value);
  }

  private static void forEachSlot(RocksFiles files, byte[] name, OfSlot each) {
    var unused =
        files.walkOnce(
            files.meta(),
            rows -> {
              for (rows.seek(slotKey(name, 0)); rows.isValid(); rows.next()) {
                byte[] key = rows.key();
                if (key.length != name.length + Short.BYTES
                    || !Arrays.equals(Arrays.copyOf(key, name.length), name)) {
                  break;
                }
                each.accept(
                    ByteBuffer.wrap(key).getShort(name.length), ByteBuffer.wrap(rows.value()));
              }
              return true;
            });
  }

  /**
   * Reads and removes the leaves that the last run of the store has saved, because they are wrong
   * after the first change. To be flushed before that.
   */
  static void takeLeaves(RocksFiles files, MerkleLeaves into) {
    forEachSlot(
        files,
        LEAVES,
        (slot, value) -> {
          if (value.remaining() != Integer.BYTES + Long.BYTES * SlotLeaves.COUNT) {
            throw StoreException.corrupt("malformed leaves of slot " + slot);
          }
          int tombstones = value.getInt();
          long[] sums = new long[SlotLeaves.COUNT];
          Arrays.setAll(sums, leaf -> value.getLong());
          into.set(slot, new SlotLeaves(sums, tombstones));
        });
    write(
        files,
        batch -> batch.deleteRange(files.meta(), slotKey(LEAVES, 0), slotKey(LEAVES, Slots.COUNT)));
  }

  /** Saves the known leaves for the next run of the store, after the last change. */
  static void leaveLeaves(RocksFiles files, MerkleLeaves leaves) {
    write(
        files,
        batch -> {
          for (int slot = 0; slot < Slots.COUNT; slot++) {
            SlotLeaves known = leaves.known(slot);
            if (known != null) {
              batch.put(files.meta(), slotKey(LEAVES, slot), encode(known));
            }
          }
        });
  }

  static byte[] encode(SlotLeaves leaves) {
    ByteBuffer into = ByteBuffer.allocate(Integer.BYTES + Long.BYTES * SlotLeaves.COUNT);
    into.putInt(leaves.tombstones());
    for (int leaf = 0; leaf < SlotLeaves.COUNT; leaf++) {
      into.putLong(leaves.leaf(leaf));
    }
    return into.array();
  }

  /**
   * Refuses files of a newer format; marks others as the present one.
   *
   * @return their previous format
   */
  static int checkFormat(RocksFiles files) {
    byte[] format = files.get(files.meta(), FORMAT);
    if (format != null && (format.length != 1 || format[0] > DataDirectory.FORMAT)) {
      throw StoreException.corrupt(
          "the rows are of a newer format than " + DataDirectory.FORMAT + ", the last one known");
    }
    files.put(files.meta(), FORMAT, new byte[] {DataDirectory.FORMAT});
    return format == null ? DataDirectory.FORMAT : format[0];
  }

  /**
   * Increments and returns the number of times that the store was opened. To be flushed before the
   * number is used.
   */
  static long countOpen(RocksFiles files) {
    byte[] stored = files.get(files.meta(), OPENS);
    long opens = 1 + (stored == null ? 0 : ByteBuffer.wrap(stored).getLong());
    files.put(files.meta(), OPENS, ByteBuffer.allocate(Long.BYTES).putLong(opens).array());
    return opens;
  }

  /** The number of the last {@link TreeMove} that the table has; 0 for none. */
  static long readLastMove(RocksFiles files) {
    byte[] stored = files.get(files.meta(), LAST_MOVE);
    return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
  }

  /** Fills a batch. */
  private interface Filling {
    void fill(WriteBatch batch) throws RocksDBException;
  }

  private static void write(RocksFiles files, Filling filling) {
    try (WriteBatch batch = new WriteBatch()) {
      filling.fill(batch);
      files.write(batch);
    } catch (RocksDBException e) {
      throw StoreException.io("cannot write: " + e.getMessage(), e);
    }
  }

  static DatabaseMap readDatabases(RocksFiles files, int databases) {
    byte[] stored = files.get(files.meta(), DATABASES);
    return stored == null
        ? DatabaseMap.initial(databases)
        : DatabaseMap.decode(stored).resized(databases);
  }

  /**
   * Estimates the size of databases in a store of format 1, which did not count it: by their share
   * of the rows.
   */
  static void estimateBytes(RocksFiles files, RowCounts counts) {
    long all = counts.all().stream().mapToLong(RowCounts.Of::rows).sum();
    long bytes = files.rawBytes(files.entries()) + files.rawBytes(files.pages());
    for (RowCounts.Of each : counts.all()) {
      if (each.rows() > 0) {
        long share = (long) ((double) bytes * each.rows() / all);
        counts.set(each.id(), each.rows(), each.live(), each.expiring(), share);
      }
    }
  }

  static void readCounts(RocksFiles files, RowCounts into) {
    for (int id = 0; id < DatabaseMap.IDS; id++) {
      byte[] stored = files.get(files.meta(), countKey(id));
      if (stored == null) {
        into.set(id, 0, 0, 0, 0);
      } else {
        into.decode(id, stored);
      }
    }
  }
}
