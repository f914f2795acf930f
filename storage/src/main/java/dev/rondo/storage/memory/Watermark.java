package dev.rondo.storage.memory;

import dev.rondo.storage.entry.Body;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * The last generation that the table has. Raising it makes all rows of a generation evictable at
 * once. Thread-safe.
 *
 * <p>A generation writes at most one body for a key to the table. So the body's id is the
 * generation's number, together with the number of times that the store was opened.
 */
final class Watermark {
  private final long opens;

  /**
   * Keeps the watermark fixed during scans. A scan reads the table as it was when the scan began,
   * and the changed rows as they are now, so those rows must stay in memory until it ends.
   */
  private final ReentrantReadWriteLock scans = new ReentrantReadWriteLock();

  private volatile int written;

  Watermark(long opens) {
    this.opens = opens;
  }

  /** The id of the bodies that are made in a generation. */
  long bodyId(int generation) {
    return opens << Integer.SIZE | generation;
  }

  boolean has(int generation) {
    return generation <= written;
  }

  /** Whether a body can be read from the disk. */
  boolean has(Body body) {
    return body.isLogged() || body.id() >>> Integer.SIZE != opens || has((int) body.id());
  }

  /** Runs a scan, during which the watermark stays where it is. */
  <T> T whileFixed(Supplier<T> scan) {
    scans.readLock().lock();
    try {
      return scan.get();
    } finally {
      scans.readLock().unlock();
    }
  }

  /** Raises the watermark, after waiting for the scans in progress. */
  void raise(int generation) {
    scans.writeLock().lock();
    try {
      written = generation;
    } finally {
      scans.writeLock().unlock();
    }
  }
}
