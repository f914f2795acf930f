package dev.rondo.storage.store;

import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.background.BackgroundBudget;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One node's rows: reads, changes under the key's lock, transactions, scans, and the commit that
 * makes changes durable.
 *
 * <p>Every reader sees a change as soon as it is applied, but it is durable only after the next
 * {@link #commit}. Commit before a reply leaves the node, also the reply of a read, unless its key
 * {@link #isCommitted}: so no client ever sees a value that a crash could undo.
 *
 * <p>All methods may be called on any thread, also on event loops, which they never block on the
 * disk. They complete on the caller's thread if everything is in memory, and otherwise on a thread
 * of the store, which commits before. Operations that are in progress at the same time have no
 * order. To keep the order of a connection's commands, start each one when the previous one has
 * completed.
 */
public interface Store extends MerkleStore, AutoCloseable {
  /** How many keys a {@link #prefetch} needs for its full effect. */
  int PREFETCHED_KEYS = 16;

  /** The most keys of a transaction that runs on an event loop; more would take too long. */
  int MAX_KEYS_ON_LOOP = 1024;

  /**
   * Sets the memory for the large values that requests read from the disk. Without room, a request
   * fails as OVERLOADED.
   *
   * @param pool reserves bytes, or releases them if negative; returns false if there is no room
   */
  default void chargeLargeReads(LongPredicate pool) {}

  /** Reserves that memory for values that a request keeps, or releases it, as the pool does. */
  default boolean holdRead(long bytes) {
    return true;
  }

  /**
   * Reads a row as it is stored, also an expired entry or a tombstone.
   *
   * @param needsElements false when the version is enough: the entry may then be unloaded
   */
  void read(Key key, boolean needsElements, Completion<@Nullable Entry> done);

  /**
   * A row with its contents, if it can be read and used without the disk, and no work holds its
   * lock. So the row has each change that was made, even in a transaction, before this call.
   *
   * @return null if only {@link #read} can tell
   */
  default @Nullable StoredRow readInMemory(Key key) {
    return null;
  }

  /**
   * Brings the rows of some keys into the CPU cache, if they are in memory. Keys that are used next
   * are then found several times faster than one by one.
   */
  default void prefetch(List<Key> keys, boolean withContents) {}

  /** Changes one row under its lock. A mutation that throws changes nothing, and fails. */
  <T extends @Nullable Object> void mutate(Key key, Mutation<T> mutation, Completion<T> done);

  /** Runs a transaction over the rows of the given keys. One that throws changes nothing. */
  <T extends @Nullable Object> void transact(
      Iterable<Key> keys, StoreTransaction<T> work, Completion<T> done);

  /**
   * Runs a transaction over all rows while nothing else changes. Slow; for rare use. Always
   * completes on a thread of the store.
   */
  <T extends @Nullable Object> void transactExclusively(
      StoreTransaction<T> work, Completion<T> done);

  /**
   * Runs work that may wait for the disk, such as reading a held collection, on a thread of the
   * store.
   */
  <T extends @Nullable Object> void execute(Supplier<T> work, Completion<T> done);

  /** Begins to build a large collection for a key. May wait for the disk: see {@link #execute}. */
  Draft draft(Key key);

  /**
   * Some of the rows that are known to be unreadable: they cannot be decoded, a page of a
   * collection is missing, or the disk returned corrupt data. Reading one fails with {@link
   * StoreException.Kind#UNREADABLE}, and scans return an entry that {@link Entry#isUnreadable}. The
   * list is empty after a restart.
   */
  List<Key> unreadable();

  /**
   * The committed {@linkplain StoreTransaction.Rows#addDoubt doubts}, in the order of their ids.
   */
  default Map<Long, byte[]> doubts() {
    return Map.of();
  }

  /** Removes a doubt with the next commit. */
  default void removeDoubt(long id) {}

  /**
   * Reads a chunk of rows after a cursor. A row that exists during the whole scan is returned at
   * least once.
   *
   * @param cursor {@link ScanChunk#END} for the beginning, or the next cursor of the previous chunk
   * @param maxRows about how many rows of the database to return. There may be a few more, because
   *     rows with equal hashes come together, and fewer, because a limited number of rows of other
   *     databases is skipped
   */
  void scan(int database, long cursor, int maxRows, Completion<ScanChunk> done);

  /**
   * Reads a chunk of rows of all databases in a range of slots, to compare or move them. The
   * guarantees are those of {@link #scan}. Keys have the number of their database; rows of flushed
   * databases are skipped. Does not change the cache.
   *
   * @param firstSlot the first slot, 0 to 16383
   * @param lastSlot the last slot, included
   * @param cursor {@link ScanChunk#END} for the beginning, or the next cursor of the previous chunk
   *     of these slots
   */
  void scanSlots(int firstSlot, int lastSlot, long cursor, int maxRows, Completion<ScanChunk> done);

  /**
   * Reads a chunk as {@link #scanSlots} does, and removes some of its tombstones with one commit.
   * Takes no thread that reads for clients.
   *
   * @param mayGo is asked about tombstones only, and decides under the row's lock
   */
  void purgeTombstones(
      int firstSlot,
      int lastSlot,
      long cursor,
      BiPredicate<Key, Entry> mayGo,
      Completion<PurgedChunk> done);

  /** Reads the rows of slots that move. */
  BulkReads bulkReads();

  /** The budget of all background work on this node, also of that outside the store. */
  BackgroundBudget budget();

  /**
   * Deletes all rows of some slots, also tombstones. Runs in steps, between which others read and
   * write; a row that is written meanwhile may stay. After a failure, rows that were deleted stay
   * deleted.
   *
   * @param firstSlot the first slot, 0 to 16383
   * @param lastSlot the last slot, included
   * @param done receives the number of deleted rows when that is committed
   */
  void dropSlots(int firstSlot, int lastSlot, Completion<Long> done);

  /**
   * The event up to which a database was flushed; 0 for never. Rows that have seen no later event
   * must not return from other nodes. Does not change while a lock of one of the database's rows is
   * held, as in a {@link Mutation}.
   */
  long flushedUpTo(int database);

  /** The flushed rows that are retained for an undo. */
  FlushedRows flushedRows();

  /**
   * The number of rows with elements in a database, with expired ones that were not removed yet.
   */
  long size(int database);

  /**
   * The {@link #size} of a database in some slots, with all changes from before the call.
   *
   * @param done receives an array that is indexed by slot. It has -1 for a slot with a write
   *     intent. After a restart it also has -1 for slots that were not counted yet; each call
   *     counts some
   */
  void sizes(int database, BitSet slots, Completion<int[]> done);

  /** How many of the rows that {@link #size} counts have a TTL. */
  long sizeWithExpiry(int database);

  /**
   * Whether this store has never had a row, and was never flushed. A member purges a row only in a
   * settled slot, so that leaves a trace as well.
   */
  default boolean isUnused(int databases) {
    return settledUpTo() == 0
        && flushedRows().retention().isEmpty()
        && IntStream.range(0, databases)
            .allMatch(db -> size(db) == 0 && tombstones(db) == 0 && flushedUpTo(db) == 0);
  }

  /** The number of tombstones in a database. */
  long tombstones(int database);

  /**
   * The size of all keys and values of a database in bytes; an estimate for rows that the first
   * release wrote.
   */
  long bytes(int database);

  /**
   * Makes all applied changes durable, as {@code appendfsync} demands.
   *
   * <p>When the disk fails, uncommitted changes are lost and no more are accepted; reads continue.
   * Then the next commit of every thread fails once, so that each learns that its changes are lost.
   *
   * @throws StoreException when the disk failed: no reply may be sent for what this thread changed
   *     or read since its last commit
   * @param whenCommitted called later, on a thread of the store, if and only if this returns {@link
   *     Commit#PENDING}; it receives null, or the failure after which no reply may be sent
   */
  Commit commit(CommitListener whenCommitted);

  /**
   * Whether all changes of a key that any thread has seen so far are committed, so that a reply
   * about this key alone needs no {@link #commit}. May be false although they are, and is always
   * false once a commit has failed.
   */
  default boolean isCommitted(Key key) {
    return false;
  }

  /**
   * How often uncommitted changes were lost. A thread that takes over another one's change must
   * compare this with the number before the change: its own commit may have reported the loss.
   */
  long failedCommits();

  /** The result of {@link #commit}. */
  enum Commit {
    /** Everything is durable now. */
    DONE,
    /** The commit continues in the background and calls the listener at its end. */
    PENDING
  }

  /** Whether all applied changes were fsynced, not only written to the operating system. */
  boolean isSynced();

  /**
   * Runs a task on any thread when all changes applied so far are fsynced. Never runs it with
   * {@code appendfsync no}, or after a failure of the disk.
   */
  void whenSynced(Runnable task);

  /**
   * Whether committed writes may be missing: a file was lost, the log is shorter than it was, or
   * the machine may have lost power before the log was fsynced. A killed process loses nothing.
   * Decided when the store opens, and true over restarts until {@link #setRecovered}.
   */
  boolean mayHaveLostWrites();

  /**
   * Fsyncs all applied changes, and then ends {@link #mayHaveLostWrites}. Waits for the disk: call
   * it through {@link #execute}.
   *
   * @throws StoreException when the disk fails; the store then still may have lost writes
   */
  void setRecovered();

  /** Receives the end of a pending commit. */
  interface CommitListener {
    void committed(@Nullable StoreException failure);
  }

  /**
   * Changes when the log is fsynced, from the next commit on: {@code CONFIG SET appendfsync}. A
   * store that was opened with ALWAYS keeps that for up to a second.
   */
  void setFsync(StoreSettings.Fsync fsync);

  /**
   * How many milliseconds ago a key was last read or written, to about a second; -1 when that is
   * not known: then the entry's latest hybrid time says when it was written. Does not count as a
   * read.
   */
  long idleMillis(Key key);

  /** Sets how long a key that was just written counts as unused: RESTORE with IDLETIME. */
  void setIdleMillis(Key key, long idleMillis);

  /**
   * How long the writers of a key should pause, because its collection grows faster than the disk
   * takes it. Nearly always 0.
   */
  default long pauseMillis(Key key) {
    return 0;
  }

  /**
   * Writes a consistent copy of all committed data to a new directory. A store that is opened on
   * the copy gets its own actor, because two nodes must never write with the same one.
   */
  void checkpoint(Path directory);

  /** This node's id in vector clocks; it belongs to the data directory. */
  long actor();

  /**
   * Allows the newest on-disk format, which the previous release refuses to open. The first call
   * waits until the format's number is durable; later calls return at once.
   */
  default void upgradeFormat() {}

  /** The value of {@link StoreStatistics#writable}; never waits. */
  default boolean isWritable() {
    return statistics().writable();
  }

  /** Statistics for INFO and metrics; cheap enough to call once per second. */
  StoreStatistics statistics();

  /** Commits, stops background work, closes the files. */
  @Override
  void close();
}
