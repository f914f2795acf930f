package dev.rondo.cluster.data.keyspace;

import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.StoreTransaction;
import java.util.Optional;
import java.util.function.Consumer;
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

  /** The id of this node's client that requested the work; 0 when that does not matter. */
  default long origin() {
    return 0;
  }

  /** See {@link Update#retryGuard}. */
  default @Nullable RetryGuard retryGuard() {
    return null;
  }

  /** What a cluster has to know of the work before it runs. */
  enum Kind {
    /** The work changes nothing. */
    READS,

    /** The work changes nothing, but reads at the level of writes, as EXEC does. */
    READS_AS_WRITER,

    /** The work may change keys. */
    WRITES,
    /**
     * The work moves something from its first key to another key. Without write intents, the first
     * key changes last.
     */
    MOVES,
    /**
     * The work may change keys, and runs on this node regardless of which nodes coordinate them.
     */
    BOUND_HERE,
    /**
     * The work must be isolated, like EXEC and scripts. It is refused where other clients could see
     * a part of its changes.
     */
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

  /**
   * The key lock that the work already holds, and for whose keys it need not wait; null for none.
   */
  default KeyLocks.@Nullable KeyLock lock() {
    return null;
  }

  /** The fence that must be open when the changes of the work take effect. */
  default Fence fence() {
    return Fence.NONE;
  }

  /** Returns a copy of the work with the given kind. */
  static <T extends @Nullable Object> Transaction<T> of(Kind kind, Transaction<T> work) {
    return new DescribedTransaction<>(
        work, kind, work.origin(), work.retryGuard(), work.turn(), work.lock(), work.fence());
  }

  /** Returns a copy of this work with its client's {@link #origin}, retry guard and turn. */
  default Transaction<T> withClient(
      long client, @Nullable RetryGuard retryGuard, WriteOrder.@Nullable Turn turn) {
    return new DescribedTransaction<>(this, kind(), client, retryGuard, turn, lock(), fence());
  }

  /** Returns a copy of this work that runs as the owner of a {@link #lock}. */
  default Transaction<T> withLock(KeyLocks.@Nullable KeyLock lock) {
    return new DescribedTransaction<>(this, kind(), origin(), retryGuard(), turn(), lock, fence());
  }

  /** Returns this work with the given {@link #fence}. */
  default Transaction<T> withFence(Fence fence) {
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

    /** Reads a key like {@link #read}, but may return a large entry unloaded. */
    default @Nullable Entry peek(Key key) {
      return read(key);
    }

    /**
     * Reads a key for statistics. The entry may be the one that the last scan found, so that the
     * key is neither fetched nor a cause of conflicts.
     */
    default @Nullable Entry estimate(Key key) {
      return read(key);
    }

    /**
     * Reads a key like {@link #peek}, but also returns a tombstone or an expired entry if the view
     * has one.
     */
    default @Nullable Entry stored(Key key) {
      return peek(key);
    }

    /** A hybrid time after everything that this node has seen. */
    long hybridTime();

    /** See {@link dev.rondo.cluster.data.replica.Replica#tombstonesRemovedUpTo}. */
    long tombstonesRemovedUpTo(Key key);

    /**
     * Reads a key that this transaction does not change. The entry can be used after the
     * transaction, until it is closed.
     */
    StoreTransaction.Held hold(Key key);

    /**
     * Reads a key for a command that returns its contents, and publishes {@code keymiss} when there
     * is no entry.
     */
    default @Nullable Entry lookUp(Key key) {
      Entry entry = read(key);
      if (entry == null) {
        happened(key, KeyEvent.MISSED);
      }
      return entry;
    }

    /** Changes a key, which must be one that the transaction has named. */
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

    /**
     * Lets a script in a cluster wait for an operation, and returns its result. A view that holds
     * the locks of its keys must not wait, and returns nothing.
     */
    default <T> Optional<T> await(Consumer<Completion<T>> operation) {
      return Optional.empty();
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
