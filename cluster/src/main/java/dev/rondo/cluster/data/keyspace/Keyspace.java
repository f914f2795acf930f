package dev.rondo.cluster.data.keyspace;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.version.RowVersion;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All keys, as command handlers see them, on one node or many. Expired and deleted keys are absent.
 *
 * <p>The methods may be called on any thread. A completion is called on the caller's thread before
 * the method returns if nothing has to be waited for, and otherwise on another thread. A completed
 * write is not durable yet: before a reply leaves the node, its sender commits (see {@link
 * dev.rondo.storage.store.Store#commit}).
 */
public interface Keyspace {
  /**
   * Reads a key.
   *
   * @param needsElements false when existence, type, version and expiry are enough; the entry may
   *     then be unloaded
   * @param done receives the entry, or null when there is none
   */
  void read(
      Key key, boolean needsElements, Consistency consistency, Completion<@Nullable Entry> done);

  /**
   * Reads a key with its contents, which can be used until the result is closed. That needs no
   * transaction, unless the entry is in pages that could be deleted meanwhile.
   */
  default void hold(Key key, Consistency consistency, Completion<StoreTransaction.Held> done) {
    Completion<@Nullable Entry> simple =
        new Completion<>() {
          @Override
          @SuppressWarnings("NullAway") // takes null: the checker ignores type arguments
          public void success(@Nullable Entry entry) {
            if (entry == null || !entry.isTemporary()) {
              done.success(StoreTransaction.Held.of(entry));
            } else {
              holdPages();
            }
          }

          @Override
          public void failure(Throwable cause) {
            holdPages(); // recovers an unreadable row
          }

          private void holdPages() {
            transact(
                List.of(key),
                consistency,
                Transaction.of(Transaction.Kind.READS, view -> view.hold(key)),
                done);
          }
        };
    read(key, true, consistency, simple);
  }

  /**
   * Reads a key's version and size. In a transaction it behaves like {@link
   * Transaction.View#estimate}.
   */
  @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
  default void estimate(Key key, Consistency consistency, Completion<@Nullable Entry> done) {
    read(
        key,
        false,
        consistency,
        Completions.<@Nullable Entry>then(
            done,
            entry -> {
              if (entry == null || entry.hasSize()) {
                done.success(entry);
              } else {
                read(key, true, consistency, done);
              }
            }));
  }

  /**
   * Announces the keys of the commands that run next; see {@link
   * dev.rondo.storage.store.Store#prefetch}.
   */
  default void prefetch(List<Key> keys, boolean withContents) {}

  /** Begins to load the key of a command that waits for an earlier one. */
  default void preload(Key key, boolean needsElements) {}

  /** The locks for batches at a level; null if the keys have no leaseholders. */
  default @Nullable BatchLocks batchLocks(Level level) {
    return null;
  }

  /** Runs work that may wait for the disk, such as reading a pinned collection. */
  default <T> void execute(Supplier<T> work, Completion<T> done) {
    done.failure(new UnsupportedOperationException("this keyspace has no threads"));
  }

  /** Changes a key atomically. */
  <T extends @Nullable Object> void update(
      Key key, Consistency consistency, Update<T> update, Completion<T> done);

  /**
   * Changes a key on the node's own initiative, as eviction does. In a cluster that needs the
   * slot's lease and a majority of its replicas, so the update sees the key's current version.
   */
  default <T extends @Nullable Object> void updateUnderLease(
      Key key, Update<T> update, Completion<T> done) {
    update(key, Consistency.QUORUM, update, done);
  }

  /** Reads and changes the named keys in one transaction. */
  <T extends @Nullable Object> void transact(
      Iterable<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done);

  /** Returns the sizes from which {@link #newCollection} and {@link #transactInSteps} are used. */
  default LargeValues largeValues(Consistency consistency) {
    return LargeValues.NEVER;
  }

  /** A lock for a clone that the command builds itself: other writes to its keys wait meanwhile. */
  default KeyLocks.KeyLock openLock() {
    throw new UnsupportedOperationException("commands build no clones in this keyspace");
  }

  /** Begins to build a large collection that a key will adopt; may wait for the disk. */
  default NewCollection newCollection(Key key, DataType type) {
    throw new UnsupportedOperationException("this keyspace does not work in steps");
  }

  /**
   * Runs a transaction that writes a large collection, and may take long. If one key {@linkplain
   * Change#adopt adopts} it, the replicas of that key copy it in steps, and other keys do not
   * change atomically with it. One such transaction may run at a time.
   */
  default <T extends @Nullable Object> void transactInSteps(
      List<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    transact(keys, consistency, work, done);
  }

  /**
   * Whether only this node has the keys. A transaction then runs under the locks of its keys, and
   * cannot meet a conflict afterwards.
   */
  default boolean isLocal() {
    return false;
  }

  /** Whether {@link #transactExclusively} can be used for work that reads or changes keys. */
  default boolean canLockAll() {
    return true;
  }

  /** Runs a transaction on all keys; nothing else changes meanwhile. */
  <T extends @Nullable Object> void transactExclusively(Transaction<T> work, Completion<T> done);

  /**
   * Deletes everything in some databases, on every node.
   *
   * @param done after a failure, some nodes may be empty and others not
   */
  default void flush(List<Integer> databases, Completion<Done> done) {
    transactExclusively(
        view -> {
          databases.forEach(view::flush);
          return Done.DONE;
        },
        done);
  }

  /**
   * Returns a chunk of live keys after a cursor; see {@link dev.rondo.storage.store.Store#scan}.
   * The entries are unloaded.
   */
  void scan(
      int database, long cursor, int maxKeys, Consistency consistency, Completion<ScanChunk> done);

  /** The number of keys of a database on this node, with expired ones that were not removed yet. */
  long size(int database);

  /**
   * Counts the keys of a database on all nodes.
   *
   * @param slots the slots to count, which only a cluster is asked for; null for all
   */
  default void count(
      int database, @Nullable BitSet slots, Consistency consistency, Completion<Long> done) {
    done.success(size(database));
  }

  /** Whether a database certainly has no keys; asks no other node. */
  default boolean isEmpty(int database) {
    return size(database) == 0;
  }

  /**
   * Counts the nodes that have a version of a key.
   *
   * @param writeCopies how many nodes had the write when it was answered
   * @param version the version to look for; null for the newest one
   * @param wanted the count may end as soon as this many nodes have the version
   * @param timeoutMillis how long to wait for answers; more than 0
   */
  default void copies(
      Key key,
      Level writeCopies,
      @Nullable RowVersion version,
      int wanted,
      long timeoutMillis,
      Completion<Copies> done) {
    done.success(new Copies(1, RowVersion.EMPTY));
  }

  /** Publishes an event of a key that does not come from a change. */
  default void happened(Key key, KeyEvent event) {}

  /** The replication factor. */
  int replicas();
}
