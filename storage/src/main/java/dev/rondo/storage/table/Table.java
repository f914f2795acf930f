package dev.rondo.storage.table;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Ordered keys and values on the disk, in some {@link Family families}. Writes are visible at once,
 * and durable after the next {@link #flush}; a crash keeps the batches up to some point.
 *
 * <p>Thread-safe. Any method may wait for the disk unless it says otherwise. Failures are {@link
 * StoreException}s: CORRUPT for damaged files, CLOSED after {@link #close}, otherwise IO.
 */
public interface Table extends AutoCloseable {
  /** The table as it was at one moment. */
  interface Snapshot extends AutoCloseable {
    /** As {@link Table#get}. */
    byte @Nullable [] get(Family family, byte[] key);

    @Override
    void close();
  }

  /** A position among the rows of a family, as they were when it was made. Not thread-safe. */
  interface Cursor extends AutoCloseable {
    /** Moves to the first row at or after a key. */
    void seek(byte[] key);

    void seekToFirst();

    void next();

    /** False at the end, and after a failure. */
    boolean isValid();

    byte[] key();

    byte[] value();

    /**
     * Copies as much of the value as fits into an array.
     *
     * @return the length of the whole value
     */
    int value(byte[] into);

    /** Throws the failure at which it has stopped, if there is one. */
    void check();

    @Override
    void close();
  }

  /** Writes that take effect together. The arrays are copied. Not thread-safe. */
  interface Batch extends AutoCloseable {
    void put(Family family, byte[] key, byte[] value);

    void delete(Family family, byte[] key);

    /** Deletes from one key to another, which is not included. */
    void deleteRange(Family family, byte[] first, byte[] end);

    long sizeBytes();

    /** Applies the writes, and begins a new batch; after an exception they are kept. */
    void write();

    @Override
    void close();
  }

  /**
   * What a look-up found without the disk.
   *
   * @param value null if there is no such row
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Known(byte @Nullable [] value) {}

  /**
   * The table's statistics at one moment.
   *
   * @param bufferBytes write buffers in memory
   * @param cacheBytes the block cache, which includes the write buffers
   * @param readerBytes indexes and filters outside the block cache
   * @param diskBytes all files with rows
   * @param rows an estimate, with tombstones
   * @param errors of the table's own threads, since the start
   */
  record Stats(
      long bufferBytes,
      long cacheBytes,
      long readerBytes,
      long diskBytes,
      long rows,
      long errors) {}

  /** The value of a key; null when there is none. */
  byte @Nullable [] get(Family family, byte[] key);

  /**
   * Reads several keys, which is fastest in their order, and does not cache them. What is missing
   * is null, and so is what cannot be read.
   */
  List<byte @Nullable []> getAll(Family family, List<byte[]> keys);

  /** Looks a key up without waiting; null if that needs the disk. */
  @Nullable Known getFromMemory(Family family, byte[] key);

  Snapshot snapshot();

  /**
   * A cursor that has no position yet.
   *
   * @param end the first key that is not wanted; null for none
   * @param isOnce whether the rows will not be read again soon, so that they are not cached
   */
  Cursor cursor(Family family, byte @Nullable [] end, boolean isOnce);

  /** Runs work with a cursor, and fails if the cursor has. */
  default <T> T walk(Family family, Function<Cursor, T> work) {
    return walk(cursor(family, null, false), work);
  }

  private static <T> T walk(Cursor rows, Function<Cursor, T> work) {
    try (rows) {
      T result = work.apply(rows);
      rows.check();
      return result;
    }
  }

  /** As {@link #walk}, for rows that will not be read again soon. */
  default <T> T walkOnce(Family family, Function<Cursor, T> work) {
    return walkOnce(family, null, work);
  }

  /** As {@link #walk}, with an upper bound, for rows that will not be read again soon. */
  default <T> T walkOnce(Family family, byte @Nullable [] end, Function<Cursor, T> work) {
    return walk(cursor(family, end, true), work);
  }

  /** As {@link #walk}, with an upper bound. */
  default <T> T walkUntil(Family family, byte[] end, Function<Cursor, T> work) {
    return walk(cursor(family, end, false), work);
  }

  /** The files that the table refers to, and that do not exist. */
  default List<Path> missingFiles() {
    return List.of();
  }

  Batch newBatch();

  /** Writes one batch. */
  default void write(Consumer<Batch> writes) {
    try (Batch batch = newBatch()) {
      writes.accept(batch);
      batch.write();
    }
  }

  /** Writes one row. */
  default void put(Family family, byte[] key, byte[] value) {
    write(batch -> batch.put(family, key, value));
  }

  /** Deletes one row. */
  default void delete(Family family, byte[] key) {
    write(batch -> batch.delete(family, key));
  }

  /** Forces all writes to the disk. */
  void flush();

  /** Begins or ends to give back the space of deleted bodies; called about once a second. */
  default void reclaim() {}

  /** Rewrites the files of some families without their deleted and replaced rows; takes long. */
  void compact(Family... families);

  /** Ends {@link #compact} early, now and in future. */
  void cancelCompaction();

  /** Cheap enough to call once a second. */
  Stats stats();

  /** The uncompressed size of a family's keys and values on the disk. */
  long rawBytes(Family family);

  /** Makes a copy of everything written, in a directory that must not exist. */
  void checkpoint(Path target);

  /** Waits for the calls in progress and for open cursors. */
  @Override
  void close();
}
