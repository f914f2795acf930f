package dev.rondo.storage.counts;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.RowChange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * For each physical database: how many rows it has, how many of those have elements, how many of
 * those have an expiry, and how many bytes keys and contents weigh. Changed together with the open
 * batch, so that a batch carries the counts as they are after it to the log. Exact, except for the
 * weight of rows that format 1 wrote.
 *
 * <p>As bytes, in the row {@code count} + id (1) of the column family {@code meta}: the four
 * numbers, 8 bytes each. Format 1 has no weight.
 */
public final class RowCounts {
  private static final int KINDS = 4;

  private final AtomicLongArray counts = new AtomicLongArray(DatabaseMap.IDS * KINDS);

  public long rows(int id) {
    return counts.get(id * KINDS);
  }

  public long live(int id) {
    return counts.get(id * KINDS + 1);
  }

  /** The rows without elements. A concurrent change may be counted in part. */
  public long tombstones(int id) {
    return Math.max(0, rows(id) - live(id));
  }

  public long expiring(int id) {
    return counts.get(id * KINDS + 2);
  }

  /** What the keys and contents weigh. */
  public long bytes(int id) {
    return counts.get(id * KINDS + 3);
  }

  /** What those of all databases weigh. */
  public long bytes() {
    return IntStream.range(0, DatabaseMap.IDS).mapToLong(id -> Math.max(0, bytes(id))).sum();
  }

  /** The counts of one database. */
  public record Of(int id, long rows, long live, long expiring, long bytes) {
    public byte[] encode() {
      return ByteBuffer.allocate(KINDS * Long.BYTES)
          .putLong(rows)
          .putLong(live)
          .putLong(expiring)
          .putLong(bytes)
          .array();
    }
  }

  /** The counts of all databases. */
  public List<Of> all() {
    return IntStream.range(0, DatabaseMap.IDS).mapToObj(this::of).toList();
  }

  public Of of(int id) {
    return new Of(id, rows(id), live(id), expiring(id), bytes(id));
  }

  /** Counts a change; true when it changed anything. */
  public boolean add(RowChange change) {
    return add(change, 1);
  }

  /** Counts the opposite of a change. */
  public void subtract(RowChange change) {
    add(change, -1);
  }

  private boolean add(RowChange change, int sign) {
    int at = change.key().database() * KINDS;
    int rows = sign * change.rowsAdded();
    int live = sign * change.liveAdded();
    int expiring = sign * change.expiringAdded();
    long bytes = sign * change.bytesAdded();
    if (rows == 0 && live == 0 && expiring == 0 && bytes == 0) {
      return false;
    }
    counts.addAndGet(at, rows);
    counts.addAndGet(at + 1, live);
    counts.addAndGet(at + 2, expiring);
    counts.addAndGet(at + 3, bytes);
    return true;
  }

  public void set(Of counted) {
    set(counted.id(), counted.rows(), counted.live(), counted.expiring(), counted.bytes());
  }

  public void set(int id, long rows, long live, long expiring, long bytes) {
    counts.set(id * KINDS, rows);
    counts.set(id * KINDS + 1, live);
    counts.set(id * KINDS + 2, expiring);
    counts.set(id * KINDS + 3, bytes);
  }

  public void decode(int id, byte[] bytes) {
    if (bytes.length != KINDS * Long.BYTES && bytes.length != (KINDS - 1) * Long.BYTES) {
      throw StoreException.corrupt("malformed counts of database " + id);
    }
    ByteBuffer from = ByteBuffer.wrap(bytes);
    set(
        id,
        from.getLong(),
        from.getLong(),
        from.getLong(),
        from.hasRemaining() ? from.getLong() : 0);
  }
}
