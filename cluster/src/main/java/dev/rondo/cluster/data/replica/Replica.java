package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.KeyEventListener;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.LeaseEndedException;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.data.vectorclock.GenerationRules;
import dev.rondo.cluster.data.vectorclock.Versioning;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.version.HybridClock;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * This node's copies of the keys, as they are stored. Three parts change them: the {@link
 * #keyspace} for commands on this node alone, {@link #writes} for a coordinator, and {@link
 * #merges} for what other replicas have written.
 *
 * <p>On a single node a deleted row is purged at once, because no other replica could restore it.
 */
public final class Replica {
  /** By how much a write's hybrid time may be before that of an earlier event on another node. */
  private static final long SKEW_MILLIS = 250;

  /** The settled event stands for the promises from before a restart. */
  private final AtomicLong promisedUpTo;

  /** The memory for recent deltas, which covers a few seconds of changes to large collections. */
  private static final long RECENT_BYTES = 8 << 20;

  private static final long HEAVY_BYTES = 4 << 20;

  private final Store store;
  private final InstantSource clock;
  private final Versioning versioning;
  private final RowRecovery lost;
  private final Doubts doubts;
  private final ConfirmedRows confirmed;
  private final RecentDeltas recent = new RecentDeltas(RECENT_BYTES);

  private final KeyLocks locks;
  private final KeyLocks regionLocks;
  private final GenerationRules generations = new GenerationRules();
  private final UndoWindow undoWindow;
  private final Merges merges;
  private final VersionWriter writes;
  private final Keyspace keyspace;
  private final RowEncoding encoding = new RowEncoding(this);
  private final EventQueue eventQueue = new EventQueue();

  private final Map<Integer, Long> reportedFlushes = new ConcurrentHashMap<>();
  private volatile PutListener listener = PutListener.NONE;
  private volatile KeyEventListener events = KeyEventListener.NONE;
  private volatile RowAges ages = RowAges.NONE;
  private volatile ExpiryDoubt expiryDoubt = ExpiryDoubt.NONE;
  private volatile @Nullable FlushBarrier flushBarrier;
  private volatile Supplier<@Nullable RequestBarrier> barrier = this::flushBarrier;

  /**
   * @param store has the rows
   * @param clock decides which keys have expired
   * @param hybridClock the node's only hybrid clock; numbers writes
   * @param deletions what a deletion leaves behind
   * @param pruning when vector clocks are shortened
   */
  public Replica(
      Store store,
      InstantSource clock,
      HybridClock hybridClock,
      Deletions deletions,
      ClockPruning pruning) {
    this.store = store;
    this.clock = clock;
    this.promisedUpTo = new AtomicLong(store.settledUpTo());
    this.undoWindow = new UndoWindow(store, deletions == Deletions.PURGE, this::lastFlush);
    this.versioning =
        new Versioning(
            store.actor(), hybridClock, deletions, pruning, undoWindow::isOpen, generations);

    Supplier<KeyLocks.Age> now = () -> new KeyLocks.Age(hybridClock.next(), store.actor());
    this.locks = new KeyLocks(now);
    this.regionLocks = new KeyLocks(now);
    this.lost = new RowRecovery(this, store, hybridClock);
    this.doubts = new Doubts(store, deletions == Deletions.PURGE);
    this.confirmed = new ConfirmedRows(store, doubts);
    this.merges = new Merges(this, store, clock, recent);
    this.writes = new VersionWriter(this, versioning);
    this.keyspace = new LocalKeyspace(this);
  }

  /** This node's copies as command handlers see them. */
  public Keyspace keyspace() {
    return keyspace;
  }

  /** Applies the writes that this node coordinates. */
  public VersionWriter writes() {
    return writes;
  }

  /** This node's unconfirmed atomic records. */
  public Doubts doubts() {
    return doubts;
  }

  /** Replaces a row of an abandoned record by the merge of other copies. */
  public void replace(Key key, OtherCopies copies, Completion<Done> done) {
    lost.replace(key, copies, _ -> true, Completions.withoutResult(done));
  }

  /** Encodes entries for other nodes. */
  public RowEncoding encoding() {
    return encoding;
  }

  /** From now on, rows that cannot be read are replaced by the copies of other replicas. */
  public void others(OtherCopies copies) {
    lost.others(copies);
  }

  /** Another member has reported when it last flushed a database. */
  public void flushReported(int database, long time) {
    reportedFlushes.merge(database, time, Math::max);
  }

  /** Forgets all flushes, because those of a former cluster would hide the rows of this one. */
  public void forgetFlushes(int databases, Completion<Done> done) {
    reportedFlushes.clear();
    store.transactExclusively(
        rows -> {
          IntStream.range(0, databases).forEach(rows::forgetFlush);
          return Done.DONE;
        },
        done);
  }

  /**
   * The last flush of a database on any member; 0 for none. A node that joined later has stored no
   * flush time, but the other replicas drop its versions unless their last change is later.
   */
  public long lastFlush(int database) {
    return Math.max(store.flushedUpTo(database), reportedFlushes.getOrDefault(database, 0L));
  }

  /** Records this node's promise, without which no replica purges tombstones up to an event. */
  public void promised(long upTo) {
    observe(upTo);
    promisedUpTo.accumulateAndGet(upTo, Math::max);
  }

  /**
   * The hybrid time up to which a flush or a purge may have removed the tombstones of a database on
   * any node. It is 0 on a single node, which keeps none.
   */
  public long tombstonesRemovedUpTo(int database) {
    long settled = promisedUpTo.get();
    return isSingle()
        ? 0
        : Math.max(
            lastFlush(database), settled == 0 ? 0 : HybridClock.plusMillis(settled, SKEW_MILLIS));
  }

  /** Whether flushes can be undone. */
  public UndoWindow undoWindow() {
    return undoWindow;
  }

  /**
   * The keys that commands and scripts of one scope have locked. Only that scope's writes wait for
   * them, so that no LOCAL write waits for the WAN.
   *
   * @param region of this node; 0 for the whole cluster, and for a single node
   */
  public KeyLocks locks(int region) {
    return region == 0 ? locks : regionLocks;
  }

  /** The locks of all scopes. */
  List<KeyLocks> allLocks() {
    return List.of(locks, regionLocks);
  }

  /** Starts the recovery of rows that are known to be unreadable; called regularly. */
  public void recoverLostRows() {
    lost.tick();
  }

  /** Sets the listener for changes of this node's copies; there is at most one. */
  public void listener(PutListener newListener) {
    listener = newListener;
  }

  /** Whether this node is not part of a cluster. */
  boolean isSingle() {
    return versioning.deletions() == Deletions.PURGE;
  }

  PutListener listener() {
    return listener;
  }

  public Store store() {
    return store;
  }

  RowRecovery recovery() {
    return lost;
  }

  /** Sets the listener for the events of this node's writes; there is at most one. */
  public void events(KeyEventListener newListener) {
    events = newListener;
  }

  /** The listener for the events of this node's writes. */
  public KeyEventListener events() {
    return events;
  }

  /** The events of changes that are applied, until they are published. */
  public EventQueue eventQueue() {
    return eventQueue;
  }

  /** Whether a listener wants the keyspace events of a key. */
  boolean isObserved(Key key) {
    return events.isListening() && !key.isHidden();
  }

  /** The clock that numbers this node's writes. */
  public HybridClock hybridClock() {
    return versioning.clock();
  }

  /** From now on, requests are refused if their result depends on which clock is right. */
  public void doubtExpiry(ExpiryDoubt doubt) {
    expiryDoubt = doubt;
  }

  public ExpiryDoubt expiryDoubt() {
    return expiryDoubt;
  }

  /** Sets the tracker of row ages, which are recorded from now on. */
  public void ages(RowAges kept) {
    ages = kept;
  }

  public RowAges ages() {
    return ages;
  }

  /** Returns the barrier that requests must pass first; usually null. */
  public @Nullable RequestBarrier barrier() {
    return barrier.get();
  }

  /** Sets the source of the {@link #barrier}, which must include the {@link #flushBarrier}. */
  public void barrier(Supplier<@Nullable RequestBarrier> source) {
    barrier = source;
  }

  /** Returns the barrier of an unfinished flush; null if there is none. */
  public @Nullable FlushBarrier flushBarrier() {
    return flushBarrier;
  }

  public void flushBarrier(@Nullable FlushBarrier barrier) {
    ages.resetAll();
    flushBarrier = barrier;
  }

  /** Throws if a client's change, which has its version already, has to wait for a flush. */
  void requireNoFlush() {
    FlushBarrier barrier = flushBarrier;
    if (barrier != null && barrier.stopsWrites()) {
      throw new LeaseEndedException("a flush is in progress");
    }
  }

  /**
   * Updates the row's age and the flush barrier. Must be called under the key's lock for each write
   * that is about to be stored.
   */
  void stores(Key key, RowWrite<?> write) {
    if (write.changes()) {
      ages.reset(key);
      merges.doubleClaims().stores(key, write);
    }
    Entry version = write.written();
    FlushBarrier barrier = flushBarrier;
    if (barrier != null && version != null) {
      barrier.stores(version);
    }
  }

  /** All later writes of this node get a later hybrid time than this one. */
  public void observe(long hybridTime) {
    versioning.clock().observe(hybridTime);
  }

  /** A hybrid time later than every write that this node knows of. */
  public long nextHybridTime() {
    return versioning.clock().next();
  }

  /**
   * Reads a key as it is stored, with tombstones and expired entries. A row that cannot be read is
   * recovered from the other replicas first. A row in doubt waits for its confirmation.
   */
  public void stored(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
    confirmed.read(key, found -> lost.read(key, needsElements, found), done);
  }

  /**
   * Reads a key like {@link #stored}, but also a row in doubt. The caller must confirm the version
   * before any client or other node learns of it, or send it inside its record.
   */
  public void storedUnconfirmed(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
    lost.read(key, needsElements, done);
  }

  /**
   * Loads a row into memory for a write that waits for its turn. Failures are ignored, because the
   * write reports them itself.
   */
  public void preload(Key key, boolean needsElements) {
    store.read(key, needsElements, Completions.<@Nullable Entry>of(_ -> {}, _ -> {}));
  }

  /**
   * Reads a key like {@link #stored}, but fails instead of recovering an unreadable row. Used to
   * answer other replicas.
   */
  public void storedHere(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
    confirmed.read(key, found -> store.read(key, needsElements, found), done);
  }

  /**
   * Runs work on a value at once, or on a thread of the store if it would stall an event loop.
   *
   * @param failed receives the failure if the work cannot run there; otherwise the work reports its
   *     own end
   */
  public void runBySize(long valueBytes, Runnable work, Consumer<Throwable> failed) {
    if (valueBytes < HEAVY_BYTES) {
      work.run();
      return;
    }
    AtomicBoolean hasRun = new AtomicBoolean();
    store.execute(
        () -> {
          work.run();
          return hasRun.getAndSet(true);
        },
        Completions.of(
            _ -> {},
            cause -> {
              if (!hasRun.get()) {
                failed.accept(cause);
              }
            }));
  }

  /**
   * Runs work whose time grows with a number of keys: at once, or on a thread of the store if it
   * would stall an event loop or the timers. It also runs at once if no thread takes it.
   */
  public void runByKeys(int keys, Runnable work) {
    if (keys <= Store.MAX_KEYS_ON_LOOP) {
      work.run();
      return;
    }
    AtomicBoolean hasBegun = new AtomicBoolean();
    runBySize(
        HEAVY_BYTES,
        () -> {
          hasBegun.set(true);
          work.run();
        },
        cause -> {
          if (hasBegun.get()) {
            throw new IllegalStateException("work on many keys has failed", cause);
          }
          work.run();
        });
  }

  /**
   * Wraps a completion so that it runs on a thread of the store if there are many keys; see {@link
   * #runByKeys}.
   */
  public Completion<Done> continuingByKeys(int keys, Completion<Done> done) {
    return keys <= Store.MAX_KEYS_ON_LOOP
        ? done
        : Completions.of(
            result -> runByKeys(keys, () -> done.success(result)),
            cause -> runByKeys(keys, () -> done.failure(cause)));
  }

  /**
   * Takes a snapshot of a row, which the caller must close. Use it within {@link Store#execute}.
   */
  public void hold(Key key, Completion<StoreTransaction.Held> done) {
    confirmed.hold(key, found -> store.transact(List.of(key), rows -> rows.hold(key), found), done);
  }

  /** Merges what other replicas have written into these copies. */
  public Merges merges() {
    return merges;
  }

  /** The latest changes of these copies, for replicas that have missed some. */
  public RecentDeltas recent() {
    return recent;
  }

  /** The entry as clients see it: null when it is deleted or has expired. */
  public @Nullable Entry visible(@Nullable Entry stored) {
    return live(stored, clock.millis());
  }

  /** This node's time, in milliseconds since 1970. */
  public long nowMillis() {
    return clock.millis();
  }

  static @Nullable Entry live(@Nullable Entry stored, long nowMillis) {
    return stored != null && stored.isLive(nowMillis) ? stored : null;
  }

  /** Whether the increments of a key add up between regions. */
  public boolean sumsCounters(Key key) {
    return generations.sumsCounters(key);
  }

  /** See {@link GenerationRules#hasCounterRule}. */
  public boolean hasCounterRule(Key key) {
    return generations.hasCounterRule(key);
  }

  /** Which writes yield to a deletion in another region. */
  public GenerationRules generations() {
    return generations;
  }
}
