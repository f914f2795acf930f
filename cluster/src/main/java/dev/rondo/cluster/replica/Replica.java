package dev.rondo.cluster.replica;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Authority;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.KeyEventListener;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.keyspace.LargeValues;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.NewCollection;
import dev.rondo.cluster.keyspace.OtherAttempt;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.keyspace.WriteOrder;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.RangeLimits;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.HybridClock;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's copies of the keys. It applies pure updates to rows: under the key's lock in the
 * {@link Store} it reads the row, applies the update, advances the vector clock by this node's
 * counter, and writes the row.
 *
 * <p>On a single node it is the whole keyspace. A deleted row is then purged at once, because no
 * other replica could restore it.
 */
public final class Replica implements Keyspace {
  /** For some seconds of changes of large collections. */
  private static final long RECENT_BYTES = 8 << 20;

  private static final long HEAVY_BYTES = 4 << 20;

  /** A single node has only optimistic claims, for which writes wait without a deadline. */
  private static final long NO_DEADLINE = 0;

  private final Store store;
  private final InstantSource clock;
  private final Versioning versioning;
  private final RowRecovery lost;
  private final RecentDeltas recent = new RecentDeltas(RECENT_BYTES);

  private volatile RangeLimits rangeLimits = RangeLimits.DEFAULT;

  private final Claims claims;
  private final Merges merges;
  private volatile PutListener listener = PutListener.NONE;
  private volatile KeyEventListener events = KeyEventListener.NONE;

  /**
   * @param store has the rows
   * @param clock decides which keys have expired
   * @param hybridClock the node's only hybrid clock; numbers writes
   * @param deletions what a deletion leaves behind
   */
  public Replica(Store store, InstantSource clock, HybridClock hybridClock, Deletions deletions) {
    this(store, clock, hybridClock, deletions, ClockPruning.DEFAULT);
  }

  /**
   * As the other constructor, with a rule for vector clocks.
   *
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

    this.versioning = new Versioning(store.actor(), hybridClock, deletions, pruning);
    this.claims = new Claims(() -> new Claims.Age(hybridClock.next(), store.actor()));
    this.lost = new RowRecovery(this, store, hybridClock);
    this.merges = new Merges(this, store, clock, recent);
  }

  /** Replaces the default limits. */
  public void rangeLimits(RangeLimits limits) {
    rangeLimits = limits;
  }

  public RangeLimits rangeLimits() {
    return rangeLimits;
  }

  /** Whether a loaded entry is exchanged in ranges. */
  public boolean isLarge(Entry entry) {
    return rangeLimits.isLarge(entry);
  }

  /** Encodes an offer of a large entry, and any other entry whole. */
  public byte[] encodeOrOffer(Entry entry) {
    return isLarge(entry) ? EntryCodec.encodeOffer(entry) : encode(entry);
  }

  /** Fails with TOO_LARGE instead of exhausting the heap with the pages of a collection. */
  public static void requireFitsMemory(Entry entry) {
    if (entry.isTemporary()) {
      ((MapElements) entry.elements()).requireFitsMemory();
    }
  }

  /**
   * Encodes a whole entry for other nodes.
   *
   * @throws StoreException TOO_LARGE
   */
  public byte[] encode(Entry entry) {
    requireFitsMemory(entry);
    return EntryCodec.encodeStored(StoredRow.of(entry.inMemory()));
  }

  /** From now on, rows that cannot be read are replaced by the copies of other replicas. */
  public void others(OtherCopies copies) {
    lost.others(copies);
  }

  /** The keys that commands and scripts have claimed: other writes to them wait. */
  public Claims claims() {
    return claims;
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
  public boolean isSingle() {
    return versioning.deletions() == Deletions.PURGE;
  }

  @Override
  public LargeValues largeValues(Consistency consistency) {
    return isSingle() ? LargeValues.ONE_NODE : LargeValues.NEVER;
  }

  @Override
  public Claims.Claim openClaim() {
    return claims.open();
  }

  @Override
  public NewCollection newCollection(Key key, DataType type) {
    return new NewCollection(
        store.draft(key), type, new Dot(versioning.actor(), 1, nextHybridTime()));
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

  @Override
  public void happened(Key key, KeyEvent event) {
    if (events.isListening()) {
      events.happened(key, event);
    }
  }

  @Override
  public <T> void execute(Supplier<T> work, Completion<T> done) {
    store.execute(work, done);
  }

  @Override
  public int replicas() {
    return 1;
  }

  @Override
  public void read(
      Key key, boolean needsElements, Consistency consistency, Completion<@Nullable Entry> done) {
    if (!satisfiable(consistency.read(), "read", done)) {
      return;
    }
    store.read(
        key,
        needsElements,
        new Completion<>() {
          @Override
          @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
          public void success(@Nullable Entry stored) {
            done.success(live(stored, clock.millis()));
          }

          @Override
          public void failure(Throwable cause) {
            done.failure(cause);
          }
        });
  }

  @Override
  public <T extends @Nullable Object> void update(
      Key key, Consistency consistency, Update<T> update, Completion<T> done) {
    WriteOrder.Turn turn = update.turn();
    if (turn != null && !turn.isDue()) {
      prefetch(key, update.needsElements());
      turn.whenDue(() -> update(key, consistency, update, done));
    } else if (satisfiable(consistency.write(), "write", done)) {
      RowWrite<T> write =
          versioned(key, update, clock.millis(), events.isListening(), Authority.WITHOUT_LEASE);
      Completion<T> last =
          claims.repeating(done, NO_DEADLINE, then -> update(key, consistency, update, then));
      new SingleWrite<>(this, SingleWrite.Kind.LOCAL, key, write, update.origin(), last).start();
    }
  }

  private <T extends @Nullable Object> VersionedUpdate<T> versioned(
      Key key, Update<T> update, long nowMillis, boolean observed, Authority authority) {
    return versioned(
        versioning.actor(),
        key,
        update,
        nowMillis,
        observed,
        authority,
        otherAttemptOf(update, nowMillis, authority));
  }

  private static @Nullable OtherAttempt otherAttemptOf(
      Update<?> update, long nowMillis, Authority authority) {
    OtherAttempt other = update.otherAttempt();
    return other != null && other.mayHaveRun(nowMillis, authority) ? other : null;
  }

  <T extends @Nullable Object> VersionedUpdate<T> versioned(
      long actor,
      Key key,
      Update<T> update,
      long nowMillis,
      boolean observed,
      Authority authority,
      @Nullable OtherAttempt otherAttempt) {
    boolean isOnlyCopy = !update.needsVersion() && !lost.areElsewhere(key);
    return new VersionedUpdate<>(
        versioning.as(actor), update, nowMillis, observed, isOnlyCopy, authority, otherAttempt);
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    WriteOrder.Turn turn = work.turn();
    if (turn != null && !turn.isDue()) {
      keys.forEach(key -> prefetch(key, true));
      turn.whenDue(() -> transact(keys, consistency, work, done));
    } else if (satisfiable(consistency.read(), "read", done)
        && satisfiable(consistency.write(), "write", done)) {
      transactLocally(keys, work, done);
    }
  }

  @Override
  public <T extends @Nullable Object> void transactExclusively(
      Transaction<T> work, Completion<T> done) {
    transactLocally(null, work, done);
  }

  private <T extends @Nullable Object> void transactLocally(
      @Nullable Iterable<Key> keys, Transaction<T> work, Completion<T> done) {
    long nowMillis = clock.millis();
    Function<RowTransaction.Attempt, T> run =
        attempt ->
            new TransactionView(
                    this,
                    versioning.actor(),
                    attempt,
                    nowMillis,
                    Authority.WITHOUT_LEASE,
                    null,
                    work)
                .run(work);
    Completion<T> last =
        claims.repeating(done, NO_DEADLINE, then -> transactLocally(keys, work, then));
    new RowTransaction<>(this, keys, run, work.origin(), last).start();
  }

  @Override
  public void scan(int database, long cursor, int maxKeys, Completion<ScanPage> done) {
    store.scan(
        database,
        cursor,
        maxKeys,
        new Completion<>() {
          @Override
          public void success(ScanPage page) {
            done.success(liveRows(page, clock.millis()));
          }

          @Override
          public void failure(Throwable cause) {
            done.failure(cause);
          }
        });
  }

  @Override
  public long size(int database) {
    return store.size(database);
  }

  @Override
  public long sizeWithExpiry(int database) {
    return store.sizeWithExpiry(database);
  }

  /** All later writes of this node get a later hybrid time than this one. */
  public void observe(long hybridTime) {
    versioning.clock().observe(hybridTime);
  }

  /** A hybrid time later than every write that this node knows of. */
  public long nextHybridTime() {
    return versioning.clock().next();
  }

  // Used by coordinators, which repeat a write that fails because its key is claimed.

  /**
   * Reads a key as it is stored, with tombstones and expired entries. A row that cannot be read is
   * recovered from the other replicas first.
   */
  public void stored(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
    lost.read(key, needsElements, done);
  }

  /**
   * Brings a row into memory for a write that waits for its turn, and that will report a failure.
   */
  public void prefetch(Key key, boolean needsElements) {
    store.read(key, needsElements, Completions.<@Nullable Entry>of(entry -> {}, cause -> {}));
  }

  /**
   * The stored version of a key, read with the lock of its row. So it has every write that did not
   * see a claim that was made before.
   */
  public void lockedVersion(Key key, Completion<Optional<Entry>> done) {
    Mutation<Optional<Entry>> read =
        new Mutation<>() {
          @Override
          public Outcome<Optional<Entry>> apply(@Nullable Entry stored) {
            return Outcome.keep(Optional.ofNullable(stored).map(Entry::unloaded));
          }

          @Override
          public boolean needsElements() {
            return false;
          }
        };
    new SingleWrite<>(
            this,
            SingleWrite.Kind.MERGED,
            key,
            RowWrite.ofMerge(read, clock.millis(), false),
            0,
            done)
        .start();
  }

  /** As {@link #stored}, but fails when the row cannot be read. Used to answer other replicas. */
  public void storedHere(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
    store.read(key, needsElements, done);
  }

  /** The entry as other replicas receive it, whole or as an offer; empty when there is none. */
  public void encoded(Key key, Completion<Optional<byte[]>> done) {
    encoded(key, true, done);
  }

  /** As the other method; a node without a copy of its own cannot use an offer. */
  public void encoded(Key key, boolean mayOffer, Completion<Optional<byte[]>> done) {
    stored(
        key,
        true,
        Completions.<@Nullable Entry>then(
            done,
            stored -> {
              Optional<byte[]> row;
              try {
                row =
                    Optional.ofNullable(stored).map(mayOffer ? this::encodeOrOffer : this::encode);
              } catch (StoreException e) {
                done.failure(e);
                return;
              }
              done.success(row);
            }));
  }

  /**
   * Runs work on a value at once, or on a thread of the store if it would stop an event loop.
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
            ran -> {},
            cause -> {
              if (!hasRun.get()) {
                failed.accept(cause);
              }
            }));
  }

  /**
   * Takes a snapshot of a row, which the caller must close. Use it within {@link Store#execute}.
   */
  public void hold(Key key, Completion<StoreTransaction.Held> done) {
    store.transact(List.of(key), rows -> rows.hold(key), done);
  }

  /**
   * Applies an update to this node's copy, and returns the written entry for the other replicas.
   *
   * @param authority decides which hybrid times the write may have; without a permitted one nothing
   *     is done, and the failure is of kind UNAVAILABLE
   */
  public <T extends @Nullable Object> void apply(
      Key key, Update<T> update, Authority authority, Completion<RowWrite<T>> done) {
    RowWrite<T> write = versioned(key, update, clock.millis(), events.isListening(), authority);
    Completion<T> last = Completions.map(done, result -> write);
    new SingleWrite<>(this, SingleWrite.Kind.REPLICATED, key, write, update.origin(), last).start();
  }

  /**
   * Runs a transaction on this node's copies, and returns the written entries for the other
   * replicas.
   *
   * @param authority as in {@link #apply}
   * @param done receives the result and the entries of all changed keys
   */
  public <T extends @Nullable Object> void applyAll(
      Iterable<Key> keys,
      Transaction<T> work,
      Authority authority,
      Completion<AppliedTransaction<T>> done) {
    transactReplicated(keys, work, authority, ChangeGuard.NONE, done);
  }

  /** Is asked before a transaction changes something, and may throw to refuse that. */
  public interface ChangeGuard {
    /** One that allows everything. */
    ChangeGuard NONE =
        new ChangeGuard() {
          @Override
          public void beforeChange(Key key) {}

          @Override
          public void beforeFlush() {}
        };

    /** A key is about to change. */
    void beforeChange(Key key);

    /** A database is about to be emptied. */
    void beforeFlush();
  }

  /**
   * As {@link #applyAll}, with all keys; nothing else changes meanwhile.
   *
   * @param guard is asked before each change, while everything is locked
   */
  public <T extends @Nullable Object> void applyExclusively(
      Transaction<T> work,
      Authority authority,
      ChangeGuard guard,
      Completion<AppliedTransaction<T>> done) {
    transactReplicated(null, work, authority, guard, done);
  }

  private <T extends @Nullable Object> void transactReplicated(
      @Nullable Iterable<Key> keys,
      Transaction<T> work,
      Authority authority,
      ChangeGuard guard,
      Completion<AppliedTransaction<T>> done) {
    long nowMillis = clock.millis();
    boolean isWholeOrNothing =
        work.kind() == Transaction.Kind.ISOLATED
            && !(keys instanceof Collection<Key> named && named.size() == 1)
            && work.otherAttempt() == null
            && authority.supersedesUpTo() != 0;
    long actor = isWholeOrNothing ? actors().transacting() : versioning.actor();
    Function<RowTransaction.Attempt, AppliedTransaction<T>> run =
        attempt -> {
          ChangedKeys changed = new ChangedKeys(guard);
          T result =
              new TransactionView(this, actor, attempt, nowMillis, authority, changed, work)
                  .run(work);
          return changed.applied(result, attempt.rows());
        };
    new RowTransaction<>(this, keys, run, work.origin(), done).start();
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

  /**
   * Applies an update to an entry that was read from other nodes, and returns the new version;
   * stores nothing.
   *
   * @param actor one of this node's names in vector clocks
   * @param recorder see {@link #recorder}; null to record nothing
   */
  public <T extends @Nullable Object> RowWrite<T> version(
      long actor,
      Key key,
      @Nullable Entry stored,
      Update<T> update,
      long nowMillis,
      @Nullable RecordedEvents recorder) {
    VersionedUpdate<T> versioned =
        new VersionedUpdate<>(
            versioning.as(actor),
            update,
            nowMillis,
            recorder != null,
            false,
            Authority.WITHOUT_LEASE,
            otherAttemptOf(update, nowMillis, Authority.WITHOUT_LEASE));
    versioned.apply(stored);
    if (recorder != null) {
      versioned.publish(key, recorder);
    }
    return versioned;
  }

  /** This node's names in vector clocks. */
  public Actors actors() {
    return new Actors(versioning.actor());
  }

  /** A recorder for the events of a transaction; null when no listener wants events. */
  public @Nullable RecordedEvents recorder() {
    return events.isListening() ? new RecordedEvents() : null;
  }

  /** This node's time, in milliseconds since 1970. */
  public long nowMillis() {
    return clock.millis();
  }

  private boolean satisfiable(Level level, String verb, Completion<?> done) {
    int required = level.required(replicas());
    if (required <= replicas()) {
      return true;
    }
    done.failure(
        new ClusterException(
            ClusterException.Kind.TOO_FEW_REPLICAS,
            "consistency %s=%s needs %d replicas, but keys have %d"
                .formatted(verb, level, required, replicas())));
    return false;
  }

  static @Nullable Entry live(@Nullable Entry stored, long nowMillis) {
    return stored != null && stored.isLive(nowMillis) ? stored : null;
  }

  static ScanPage liveRows(ScanPage page, long nowMillis) {
    List<ScanPage.Row> live = new ArrayList<>(page.rows().size());
    for (ScanPage.Row row : page.rows()) {
      if (row.entry().isLive(nowMillis)) {
        live.add(row);
      }
    }
    return new ScanPage(page.nextCursor(), live);
  }
}
