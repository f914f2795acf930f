package dev.rondo.storage.engine;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A table that lets a test act at each read, write and flush. */
final class ControlledTable implements Table {
  private final Table inner;

  /** Runs when a value was read, before it is returned. */
  volatile Consumer<Family> afterRead = _ -> {};

  /** Runs before each batch of the table's writer, and before each flush. */
  volatile Runnable beforeWrite = () -> {};

  /** Whether the table's writer makes a batch of each row. */
  volatile boolean writesSingleRows;

  /** The bytes of keys and values that batches have received. */
  final Map<Family, LongAdder> putBytes = new EnumMap<>(Family.class);

  /** The cursors that were opened on the rows. */
  final LongAdder rowCursors = new LongAdder();

  /** Receives the key of each row that was read alone. */
  volatile Consumer<byte[]> afterRowRead = _ -> {};

  /** Receives the key from which hints are read, and the cursor's upper bound. */
  volatile BiConsumer<byte[], byte @Nullable []> beforeHintSeek = (_, _) -> {};

  ControlledTable(Table inner) {
    this.inner = inner;
    Stream.of(Family.values()).forEach(family -> putBytes.put(family, new LongAdder()));
  }

  long putBytes(Family family) {
    return Objects.requireNonNull(putBytes.get(family)).sum();
  }

  /** Takes so many rows or flushes, and then fails until {@link #heal}. */
  void failAfter(int writes) {
    AtomicInteger left = new AtomicInteger(writes);
    writesSingleRows = true;
    beforeWrite =
        () -> {
          if (left.getAndDecrement() <= 0) {
            throw StoreException.io("the table fails", new IOException("as the test demands"));
          }
        };
  }

  /** Runs a task after the next read of a family. */
  void afterReadOnce(Family wanted, Runnable task) {
    AtomicBoolean isDue = new AtomicBoolean(true);
    afterRead =
        family -> {
          if (family == wanted && isDue.getAndSet(false)) {
            task.run();
          }
        };
  }

  /** Counts the reads of a family from now on. */
  LongAdder countReads(Family wanted) {
    LongAdder reads = new LongAdder();
    afterRead = family -> reads.add(family == wanted ? 1 : 0);
    return reads;
  }

  /** How many rows a family has. */
  int rows(Family family) {
    return walk(
        family,
        rows -> {
          int count = 0;
          for (rows.seekToFirst(); rows.isValid(); rows.next()) {
            count++;
          }
          return count;
        });
  }

  void heal() {
    beforeWrite = () -> {};
    writesSingleRows = false;
  }

  @Override
  public byte @Nullable [] get(Family family, byte[] key) {
    byte[] value = inner.get(family, key);
    if (family == Family.ROWS) {
      afterRowRead.accept(key);
    }
    afterRead.accept(family);
    return value;
  }

  @Override
  public List<byte @Nullable []> getAll(Family family, List<byte[]> keys) {
    afterRead.accept(family);
    return inner.getAll(family, keys);
  }

  @Override
  public @Nullable Known getFromMemory(Family family, byte[] key) {
    return inner.getFromMemory(family, key);
  }

  @Override
  public Snapshot snapshot() {
    return inner.snapshot();
  }

  @Override
  public Cursor cursor(Family family, byte @Nullable [] end, boolean isOnce) {
    rowCursors.add(family == Family.ROWS ? 1 : 0);
    Cursor rows = inner.cursor(family, end, isOnce);
    return family == Family.HINTS ? new HintCursor(rows, end) : rows;
  }

  private final class HintCursor implements Cursor {
    private final Cursor rows;
    private final byte @Nullable [] end;

    HintCursor(Cursor rows, byte @Nullable [] end) {
      this.rows = rows;
      this.end = end;
    }

    @Override
    public void seek(byte[] key) {
      beforeHintSeek.accept(key, end);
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
      rows.check();
    }

    @Override
    public void close() {
      rows.close();
    }
  }

  @Override
  public void write(Consumer<Batch> writes) {
    inner.write(writes);
  }

  @Override
  public Batch newBatch() {
    Batch batch = inner.newBatch();
    return new Batch() {
      @Override
      public void put(Family family, byte[] key, byte[] value) {
        Objects.requireNonNull(putBytes.get(family)).add((long) key.length + value.length);
        batch.put(family, key, value);
      }

      @Override
      public void delete(Family family, byte[] key) {
        batch.delete(family, key);
      }

      @Override
      public void deleteRange(Family family, byte[] first, byte[] end) {
        batch.deleteRange(family, first, end);
      }

      @Override
      public long sizeBytes() {
        return writesSingleRows ? Long.MAX_VALUE : batch.sizeBytes();
      }

      @Override
      public void write() {
        beforeWrite.run();
        batch.write();
      }

      @Override
      public void close() {
        batch.close();
      }
    };
  }

  @Override
  public void flush() {
    beforeWrite.run();
    inner.flush();
  }

  @Override
  public void reclaim() {
    inner.reclaim();
  }

  @Override
  public void compact(Family... families) {
    inner.compact(families);
  }

  @Override
  public void cancelCompaction() {
    inner.cancelCompaction();
  }

  @Override
  public Stats stats() {
    return inner.stats();
  }

  @Override
  public long rawBytes(Family family) {
    return inner.rawBytes(family);
  }

  @Override
  public void checkpoint(Path target) {
    inner.checkpoint(target);
  }

  @Override
  public void close() {
    inner.close();
  }
}
