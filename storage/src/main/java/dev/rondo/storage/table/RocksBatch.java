package dev.rondo.storage.table;

import dev.rondo.storage.StoreException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** A write batch of RocksDB. */
final class RocksBatch implements Table.Batch {
  /** A larger batch is not reused. */
  private static final long MAX_KEPT_BYTES = 4 << 20;

  /** The rows in a batch from which on direct buffers are measurably faster than arrays. */
  private static final int MIN_BUFFERED_PUTS = 1000;

  private static final int KEY_BUFFER_BYTES = 4 << 10;
  private static final int VALUE_BUFFER_BYTES = 64 << 10;

  private final RocksTable table;
  private WriteBatch batch = new WriteBatch();
  private @Nullable ByteBuffer keys;
  private @Nullable ByteBuffer values;
  private int puts;
  private long sizeBytes;

  RocksBatch(RocksTable table) {
    this.table = table;
  }

  @Override
  public void put(Family family, byte[] key, byte[] value) {
    if (keys == null && ++puts == MIN_BUFFERED_PUTS) {
      keys = ByteBuffer.allocateDirect(KEY_BUFFER_BYTES);
      values = ByteBuffer.allocateDirect(VALUE_BUFFER_BYTES);
    }
    try {
      if (keys != null
          && values != null
          && key.length <= KEY_BUFFER_BYTES
          && value.length <= VALUE_BUFFER_BYTES) {
        batch.put(
            table.handle(family), keys.clear().put(key).flip(), values.clear().put(value).flip());
      } else {
        batch.put(table.handle(family), key, value);
      }
    } catch (RocksDBException e) {
      throw failure(e);
    }
    sizeBytes += 1L + key.length + value.length;
  }

  @Override
  public void delete(Family family, byte[] key) {
    try {
      batch.delete(table.handle(family), key);
    } catch (RocksDBException e) {
      throw failure(e);
    }
    sizeBytes += 1L + key.length;
  }

  @Override
  public void deleteRange(Family family, byte[] first, byte[] end) {
    try {
      batch.deleteRange(table.handle(family), first, end);
    } catch (RocksDBException e) {
      throw failure(e);
    }
    sizeBytes += 1L + first.length + end.length;
  }

  private static StoreException failure(RocksDBException e) {
    return StoreException.io("cannot build a batch: " + e.getMessage(), e);
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public void write() {
    if (sizeBytes > 0) {
      table.write(batch);
    }
    if (sizeBytes > MAX_KEPT_BYTES) {
      batch.close();
      batch = new WriteBatch();
    } else {
      batch.clear();
    }
    sizeBytes = 0;
  }

  @Override
  public void close() {
    batch.close();
  }
}
