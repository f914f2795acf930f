package dev.rondo.cluster.keyspace;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.StoreTransaction;
import org.jspecify.annotations.Nullable;

/**
 * Work on several keys as one transaction. It runs to its end without waiting, and may be run
 * again: only its last run takes effect. An exception changes nothing and is passed to the caller.
 *
 * @param <T> the type of the result
 */
@FunctionalInterface
public interface Transaction<T extends @Nullable Object> {
  /** Does the work on this view of the keys. */
  T run(View view);

  /** See {@link StoreTransaction#isRestartable}. */
  default boolean isRestartable() {
    return false;
  }

  /** The client of this node that requested it; 0 when that does not matter. */
  default long origin() {
    return 0;
  }

  /** See {@link Update#retryGuard}. */
  default @Nullable RetryGuard retryGuard() {
    return null;
  }

  /** What a cluster has to know of the work before it runs. */
  enum Kind {
    /** It changes nothing. */
    READS,

    /** It changes nothing, and reads at the level of writes, as EXEC does. */
    READS_AS_WRITER,

    /** It may change keys. */
    WRITES,
    /**
     * It takes something from its first key to another one. Without write intents, that key changes
     * last.
     */
    MOVES,
    /** It may change keys, and runs on this node whichever nodes coordinate them. */
    BOUND_HERE,
    /** As in EXEC and scripts: it is refused where other clients could see a part of it. */
    ISOLATED;

    /** Whether the work changes nothing. */
    public boolean onlyReads() {
      return this == READS || this == READS_AS_WRITER;
    }
  }

  default Kind kind() {
    return Kind.WRITES;
  }

  /** See {@link Update#turn}. */
  default WriteOrder.@Nullable Turn turn() {
    return null;
  }

  /** The lock whose keys it need not wait for; null for none. */
  default KeyLocks.@Nullable KeyLock lock() {
    return null;
  }

  /** Must be open when the changes of the work take effect. */
  default Fence fence() {
    return Fence.NONE;
  }

  /** Some work as work of a kind. */
  static <T extends @Nullable Object> Transaction<T> of(Kind kind, Transaction<T> work) {
    return new DescribedTransaction<>(
        work, kind, work.origin(), work.retryGuard(), work.turn(), work.lock(), work.fence());
  }

  /** The same work, requested by a client. */
  default Transaction<T> by(
      long client, @Nullable RetryGuard retryGuard, WriteOrder.@Nullable Turn turn) {
    return new DescribedTransaction<>(this, kind(), client, retryGuard, turn, lock(), fence());
  }

  /** The same work, done by the owner of a lock. */
  default Transaction<T> under(KeyLocks.@Nullable KeyLock lock) {
    return new DescribedTransaction<>(this, kind(), origin(), retryGuard(), turn(), lock, fence());
  }

  /** The same work with a {@link #fence}. */
  default Transaction<T> behind(Fence fence) {
    return fence.equals(fence())
        ? this
        : new DescribedTransaction<>(this, kind(), origin(), retryGuard(), turn(), lock(), fence);
  }

  /** The keys as the transaction sees them, with its own changes. */
  interface View {
    /** The time of the request, in milliseconds since 1970; constant during the transaction. */
    long nowMillis();

    /** The loaded entry of a key; null when there is none. The key must be one that was named. */
    @Nullable Entry read(Key key);

    /** As {@link #read}, but a large entry may be unloaded. */
    default @Nullable Entry peek(Key key) {
      return read(key);
    }

    /**
     * As {@link #read}, for statistics. The entry may be the one that the last scan found, so that
     * the key is neither fetched nor a cause of conflicts.
     */
    default @Nullable Entry estimate(Key key) {
      return read(key);
    }

    /** As {@link #peek}, but also a tombstone or an expired entry, where the view has them. */
    default @Nullable Entry stored(Key key) {
      return peek(key);
    }

    /**
     * As {@link #read}, for a key that this transaction does not change. The entry can be used
     * after the transaction, until it is closed.
     */
    StoreTransaction.Held hold(Key key);

    /**
     * As {@link #read}, for a command that reads the contents: publishes {@code keymiss} when there
     * is no entry.
     */
    default @Nullable Entry lookUp(Key key) {
      Entry entry = read(key);
      if (entry == null) {
        happened(key, KeyEvent.MISSED);
      }
      return entry;
    }

    /** Changes a key. It must be one that was named. */
    <T extends @Nullable Object> T update(Key key, Update<T> update);

    /**
     * Whether another key can {@linkplain Change#adopt adopt} an entry right after its own key was
     * deleted.
     */
    default boolean canMove(Entry entry) {
      return false;
    }

    /**
     * Runs one command of a MULTI. A view that lacks data may abandon the command and continue with
     * the next, to find out what else it lacks. The whole work then runs again.
     */
    default void runPart(Runnable command) {
      command.run();
    }

    /** Publishes an event of a key that does not come from a change. */
    void happened(Key key, KeyEvent event);

    /** Deletes everything in a database; only in an exclusive transaction. */
    default void flush(int database) {
      flush(database, 0);
    }

    /**
     * Deletes everything in a database, and from now on refuses older copies from other nodes. Does
     * nothing if that was done already. Only in an exclusive transaction on one node's copies.
     *
     * @param upTo a hybrid time that is not before any deleted write; 0 to refuse nothing
     */
    void flush(int database, long upTo);

    /** Exchanges the contents of two databases; only in an exclusive transaction. */
    void swap(int one, int other);

    /** The number of keys of a database. */
    long size(int database);

    /** A chunk of live keys; only in an exclusive transaction. See {@link Keyspace#scan}. */
    ScanChunk scan(int database, long cursor, int maxKeys);
  }
}
