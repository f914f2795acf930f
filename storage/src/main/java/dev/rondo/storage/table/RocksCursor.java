package dev.rondo.storage.table;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** An iterator of RocksDB, with the native objects that it needs. */
final class RocksCursor implements Table.Cursor {
  private final @Nullable Slice bound;
  private final ReadOptions how;
  private final RocksIterator rows;
  private final Runnable whenClosed;

  RocksCursor(
      Function<ReadOptions, RocksIterator> open,
      byte @Nullable [] end,
      boolean isOnce,
      Runnable whenClosed) {
    this.bound = end == null ? null : new Slice(end);
    this.how = new ReadOptions().setFillCache(!isOnce);
    this.rows = open.apply(bound == null ? how : how.setIterateUpperBound(bound));
    this.whenClosed = whenClosed;
  }

  @Override
  public void seek(byte[] key) {
    rows.seek(key);
  }

  @Override
  public void seekToFirst() {
    rows.seekToFirst();
  }

  @Override
  public void next() {
    rows.next();
  }

  @Override
  public boolean isValid() {
    return rows.isValid();
  }

  @Override
  public byte[] key() {
    return rows.key();
  }

  @Override
  public byte[] value() {
    return rows.value();
  }

  @Override
  public int value(byte[] into) {
    return rows.value(into);
  }

  @Override
  public void check() {
    try {
      rows.status();
    } catch (RocksDBException e) {
      throw RocksTable.failure("walk", e);
    }
  }

  @Override
  public void close() {
    if (!rows.isOwningHandle()) {
      return;
    }
    rows.close();
    how.close();
    if (bound != null) {
      bound.close();
    }
    whenClosed.run();
  }
}
