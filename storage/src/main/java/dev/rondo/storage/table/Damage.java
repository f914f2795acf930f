package dev.rondo.storage.table;

import dev.rondo.storage.StoreException;
import java.util.function.LongFunction;

/**
 * Skips a damaged part of a file. An iterator that reaches such a part stops with an error, but can
 * be moved behind it. RocksDB does not say where it ends, so this class finds that by trying.
 */
public final class Damage {
  private final Table.Cursor rows;
  private final LongFunction<byte[]> keyAt;
  private final long end;

  /**
   * @param keyAt the first possible key at a position
   * @param end nothing is needed after this position
   */
  public Damage(Table.Cursor rows, LongFunction<byte[]> keyAt, long end) {
    this.rows = rows;
    this.keyAt = keyAt;
    this.end = end;
  }

  /**
   * Whether a cursor that is not valid has reached damage, and not the end of all rows.
   *
   * @throws StoreException IO when the disk failed in another way
   */
  public static boolean stops(Table.Cursor rows) {
    try {
      rows.check();
      return false;
    } catch (StoreException e) {
      if (e.kind() != StoreException.Kind.CORRUPT) {
        throw e;
      }
      return true;
    }
  }

  /**
   * Moves the iterator to the first row after the damage, or to the end. Rows between several
   * damaged parts may be skipped as well.
   *
   * @param from a position in the damage or right before it
   * @return the position from which on rows can be read
   */
  public long passOver(long from) {
    long bad = from - 1;
    long good = from;
    for (long step = 1; good < end && !canRead(good); step *= 2) {
      bad = good;
      good = Math.min(end, from + step);
    }
    while (good - bad > 1) {
      long middle = bad + (good - bad) / 2;
      if (canRead(middle)) {
        good = middle;
      } else {
        bad = middle;
      }
    }
    put(good);
    return good;
  }

  private boolean canRead(long place) {
    put(place);
    return rows.isValid() || !stops(rows);
  }

  /** After an error, an iterator repeats it until it was moved elsewhere. */
  private void put(long place) {
    rows.seekToFirst();
    rows.seek(keyAt.apply(place));
  }
}
