package dev.rondo.storage.store;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Work on several rows as one transaction: other requests see all of it or nothing, also after a
 * crash.
 *
 * @param <T> the type of the result
 */
public interface StoreTransaction<T extends @Nullable Object> {
  /** Does the work through {@code rows}, without anything asynchronous. */
  T run(Rows rows);

  /**
   * Whether a run may be abandoned with an error wherever it reads a row, and repeated. It is then
   * first tried on the caller's thread. Such work must not {@linkplain Rows#hold hold} a row.
   */
  default boolean isRestartable() {
    return false;
  }

  /** Called once, still under the locks, when the changes have taken effect. Must be quick. */
  default void applied() {}

  /**
   * Called, still under the locks, when a run on named keys has no effect. That may also follow its
   * normal end, and the work may then run again. Must be quick.
   */
  default void discarded() {}

  /** A row's contents that can be used after the transaction. */
  interface Held extends AutoCloseable {
    /** The row; null when there is none. */
    @Nullable Entry entry();

    @Override
    void close();

    /** The result of a read, kept usable; to be called before the read's completion returns. */
    static Held pinning(@Nullable Entry entry) {
      if (entry == null || !(entry.elements() instanceof TreeElements tree)) {
        return of(entry);
      }
      AtomicReference<@Nullable Runnable> unpin = new AtomicReference<>(tree.pin());
      return new Held() {
        @Override
        public Entry entry() {
          return entry;
        }

        @Override
        public void close() {
          Runnable once = unpin.getAndSet(null);
          if (once != null) {
            once.run();
          }
        }
      };
    }

    /** An entry that needs no closing. */
    static Held of(@Nullable Entry entry) {
      return new Held() {
        @Override
        public @Nullable Entry entry() {
          return entry;
        }

        @Override
        public void close() {}
      };
    }
  }

  /** The rows as the transaction sees them, with its own changes. */
  interface Rows {
    /**
     * A row with its contents, as stored; null when there is none. Key must be one that was named.
     */
    @Nullable Entry read(Key key);

    /**
     * Reads a row that this transaction does not change. The entry can be used after the
     * transaction, until it is closed.
     */
    Held hold(Key key);

    /** Changes a row. The key must be one that was named, unless the transaction is exclusive. */
    <T extends @Nullable Object> T mutate(Key key, Mutation<T> mutation);

    /**
     * Stores a doubt about this transaction together with its changes, so that a crash leaves both
     * or neither. The store does not interpret it. Needs the {@linkplain Store#upgradeFormat newest
     * format}.
     */
    void addDoubt(long id, byte[] description);

    /**
     * Whether another row can take the contents of an entry without copying them. The entry's row
     * must be purged, and the very next change must put the same elements into the other row.
     */
    default boolean canMove(Entry entry) {
      return false;
    }

    /**
     * Empties a database and stores the event up to which it is flushed, unless it was already
     * flushed up to that event or a later one; only in an exclusive transaction.
     *
     * @param upTo the number of an event, as in vector clocks; 0 to store nothing. See {@link
     *     Store#flushedUpTo}
     */
    void flush(int database, long upTo);

    /**
     * Empties a database as {@link #flush(int, long)} does, and retains the rows as {@link
     * FlushedRows}.
     *
     * @param time the hybrid time of the flush
     * @param epoch see {@link Retention.Coverage}
     */
    void flushAndRetain(int database, long upTo, long time, long epoch);

    /** See {@link Retention#overtaken}; only in an exclusive transaction. */
    void noteOvertakenFlush(int database, long time);

    /** Sets a database's {@link Store#flushedUpTo} back to 0; only in an exclusive transaction. */
    void forgetFlush(int database);

    /**
     * Stores the event up to which a database is flushed, without emptying it: the caller deletes
     * the rows. Only in an exclusive transaction.
     */
    void noteFlush(int database, long upTo);

    /** Exchanges two databases; only in an exclusive transaction. */
    void swap(int one, int other);

    /** The memory of the values that were changed so far, before and after. */
    default long changedBytes() {
      return 0;
    }

    /** How many rows with elements a database has. */
    long size(int database);

    /** A chunk of rows; only in an exclusive transaction. See {@link Store#scan}. */
    ScanChunk scan(int database, long cursor, int maxRows);
  }
}
