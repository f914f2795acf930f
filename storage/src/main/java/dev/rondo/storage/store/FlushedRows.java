package dev.rondo.storage.store;

import dev.rondo.storage.key.Key;
import java.util.List;

/**
 * The rows that a store retains after a flush. They never change, and no other method of the store
 * sees them. Thread-safe.
 */
public interface FlushedRows {
  /** What is retained now. */
  Retention retention();

  /**
   * Sets for how long flushed rows are retained; 0 discards all. Until the first call, the store
   * retains no further flush, and none of the earlier ones expires.
   */
  void retainFor(long millis);

  /** Notes that a flush happens now, because its hybrid time may lead the clock. */
  void flushing(long flushTime);

  /** When the retention of a flush ends by the store's clock, since 1970; 0 if there is none. */
  long expiresMillis(long flushTime);

  /**
   * Whether the retention of a flush has ended. While expiry is paused, nothing retained expires.
   */
  boolean hasExpired(long flushTime);

  /** Whether the rows of a flush would be retained now: that is enabled, and the disk has room. */
  boolean acceptsMore();

  /** The number of rows with elements. */
  long keys(Retention.Flushed rows);

  /** The size of the keys and values in bytes. */
  long bytes(Retention.Flushed rows);

  /**
   * Reads a chunk of flushed rows from a cursor on, as {@link Store#scanSlots} does for live rows.
   * The keys have the physical id as their database. Waits for the disk: call it through {@link
   * Store#execute}.
   *
   * @throws dev.rondo.storage.StoreException OVERLOADED if some of the rows were discarded
   */
  ScanChunk scan(List<Retention.Flushed> rows, long cursor, int lastSlot, int maxRows);

  /**
   * Reads a row with its contents. Waits for the disk, and throws as {@link #scan} does.
   *
   * @throws dev.rondo.storage.StoreException UNREADABLE
   */
  StoreTransaction.Held read(Retention.Flushed rows, Key key);
}
