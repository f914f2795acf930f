package dev.rondo.cluster.replica;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Authority;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.KeyEventListener;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.OtherAttempt;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.Mutation.Outcome;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.version.HybridClock;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  private final Store store;
  private final InstantSource clock;
  private final Versioning versioning;
  private final RowRecovery lost;
  private final RecentDeltas recent = new RecentDeltas(RECENT_BYTES);

  /** Whether long strings may be stored in parts. */
  private volatile boolean dividesStrings;

  private final Claims claims = new Claims();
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
    this.dividesStrings = deletions == Deletions.PURGE;
    this.versioning =
        new Versioning(store.actor(), hybridClock, deletions, pruning, () -> dividesStrings);
    this.lost = new RowRecovery(store, hybridClock);
    this.merges = new Merges(this, store, clock, recent);
  }

  /** Sets whether all nodes know strings in parts. */
  public void dividesStrings(boolean allKnowParts) {
    dividesStrings = allKnowParts;
  }

  /** From now on, rows that cannot be read are replaced by the copies of other replicas. */
  public void others(OtherCopies copies) {
    lost.others(copies);
  }

  /** The keys that scripts have claimed: other writes to them wait. */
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
    if (satisfiable(consistency.write(), "write", done)) {
      boolean observed = events.isListening();
      VersionedUpdate<T> versioned =
          versioned(key, update, clock.millis(), observed, Authority.WITHOUT_LEASE);
      if (claims.isEmpty()) {
        mutate(key, versioned, observed ? notifying(key, versioned, done) : done, update.origin());
      } else {
        Completion<T> last = claims.repeating(done, () -> update(key, consistency, update, done));
        mutate(
            key,
            new Claims.Respecting<>(claims, key, versioned),
            observed ? notifying(key, versioned, last) : last,
            update.origin());
      }
    }
  }

  private <T extends @Nullable Object> VersionedUpdate<T> versioned(
      Key key, Update<T> update, long nowMillis, boolean observed, Authority authority) {
    OtherAttempt other = update.otherAttempt();
    return versioned(
        key,
        update,
        nowMillis,
        observed,
        authority,
        other != null && other.mayHaveRun(nowMillis, authority) ? other : null);
  }

  private <T extends @Nullable Object> VersionedUpdate<T> versioned(
      Key key,
      Update<T> update,
      long nowMillis,
      boolean observed,
      Authority authority,
      @Nullable OtherAttempt otherAttempt) {
    boolean isOnlyCopy = !update.needsVersion() && !lost.areElsewhere(key);
    return new VersionedUpdate<>(
        versioning, update, nowMillis, observed, isOnlyCopy, authority, otherAttempt);
  }

  /** Publishes the events of an update before its completion continues. */
  private <A extends @Nullable Object> Completion<A> notifying(
      Key key, VersionedUpdate<?> update, Completion<A> done) {
    return new Completion<>() {
      @Override
      public void success(A value) {
        update.publish(key, events);
        done.success(value);
      }

      @Override
      public void failure(Throwable cause) {
        done.failure(cause);
      }
    };
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    if (satisfiable(consistency.read(), "read", done)
        && satisfiable(consistency.write(), "write", done)) {
      RecordedEvents recorder = recorder();
      Completion<T> last = claims.repeating(done, () -> transact(keys, consistency, work, done));
      NotifyingTransaction<T> announced =
          new NotifyingTransaction<>(
              lost, listener, onRows(work, recorder), notifying(recorder, last), work.origin());
      announced.begin(() -> store.transact(keys, announced, announced));
    }
  }

  @Override
  public <T extends @Nullable Object> void transactExclusively(
      Transaction<T> work, Completion<T> done) {
    RecordedEvents recorder = recorder();
    Completion<T> last = claims.repeating(done, () -> transactExclusively(work, done));
    NotifyingTransaction<T> announced =
        new NotifyingTransaction<>(
            lost, listener, onRows(work, recorder), notifying(recorder, last), work.origin());
    announced.begin(() -> store.transactExclusively(announced, announced));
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

  /** As {@link #stored}, but fails when the row cannot be read. Used to answer other replicas. */
  public void storedHere(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
    store.read(key, needsElements, done);
  }

  /** The whole entry as other nodes receive it; empty when there is none. */
  public void encoded(Key key, Completion<Optional<byte[]>> done) {
    stored(
        key,
        true,
        Completions.<@Nullable Entry, Optional<byte[]>>map(
            done,
            stored ->
                Optional.ofNullable(stored).map(entry -> EntryCodec.encode(StoredRow.of(entry)))));
  }

  /**
   * Applies an update to this node's copy, and returns the written entry for the other replicas.
   *
   * @param authority decides which hybrid times the write may have; without a permitted one nothing
   *     is done, and the failure is of kind UNAVAILABLE
   */
  public <T extends @Nullable Object> void apply(
      Key key, Update<T> update, Authority authority, Completion<Applied<T>> done) {
    boolean observed = events.isListening();
    VersionedUpdate<T> versioned = versioned(key, update, clock.millis(), observed, authority);
    mutate(
        key,
        new Claims.Respecting<>(claims, key, new Captured<>(versioned)),
        observed ? notifying(key, versioned, done) : done,
        update.origin());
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
    var announced = capturing(work, authority, ChangeGuard.NONE, done);
    announced.begin(() -> store.transact(keys, announced, announced));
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
    var announced = capturing(work, authority, guard, done);
    announced.begin(() -> store.transactExclusively(announced, announced));
  }

  private <T extends @Nullable Object> NotifyingTransaction<AppliedTransaction<T>> capturing(
      Transaction<T> work,
      Authority authority,
      ChangeGuard guard,
      Completion<AppliedTransaction<T>> done) {
    long nowMillis = clock.millis();
    RecordedEvents recorder = recorder();
    StoreTransaction<AppliedTransaction<T>> captured =
        rows -> {
          ChangedKeys changed = new ChangedKeys();
          restart(recorder);
          RowsView view =
              new RowsView(rows, nowMillis, recorder, authority) {
                @Override
                <R extends @Nullable Object> R mutate(Key key, VersionedUpdate<R> update) {
                  guard.beforeChange(key);
                  R answer = super.mutate(key, update);
                  changed.add(key, update);
                  return answer;
                }

                @Override
                public void flush(int database, long upTo) {
                  guard.beforeFlush();
                  long time = upTo == 0 ? versioning.clock().next() : upTo;
                  super.flush(database, time);
                  changed.flushed(database, time);
                }
              };
          return changed.applied(view.run(work), rows);
        };
    return new NotifyingTransaction<>(
        lost, listener, captured, notifying(recorder, done), work.origin());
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
   * @param recorder see {@link #recorder}; null to record nothing
   */
  public <T extends @Nullable Object> Applied<T> version(
      Key key,
      @Nullable Entry stored,
      Update<T> update,
      long nowMillis,
      @Nullable RecordedEvents recorder) {
    VersionedUpdate<T> versioned =
        versioned(key, update, nowMillis, recorder != null, Authority.WITHOUT_LEASE);
    Outcome<T> outcome = versioned.apply(stored);
    if (recorder != null) {
      versioned.publish(key, recorder);
    }
    return new Applied<>(outcome.result(), outcome.entry(), null);
  }

  /** A recorder for the events of a transaction; null when no listener wants events. */
  public @Nullable RecordedEvents recorder() {
    return events.isListening() ? new RecordedEvents() : null;
  }

  /** A completion that first publishes the recorded events. */
  public <A extends @Nullable Object> Completion<A> notifying(
      @Nullable RecordedEvents recorder, Completion<A> done) {
    if (recorder == null) {
      return done;
    }
    return new Completion<>() {
      @Override
      public void success(A value) {
        recorder.publish(events);
        done.success(value);
      }

      @Override
      public void failure(Throwable cause) {
        done.failure(cause);
      }
    };
  }

  static void restart(@Nullable RecordedEvents recorder) {
    if (recorder != null) {
      recorder.clear();
    }
  }

  /** A transaction that notifies the listeners for changes and events when it has succeeded. */
  <T extends @Nullable Object> NotifyingTransaction<T> notifying(
      StoreTransaction<T> work, @Nullable RecordedEvents recorder, Completion<T> done) {
    return new NotifyingTransaction<>(lost, listener, work, notifying(recorder, done), 0);
  }

  /** This node's time, in milliseconds since 1970. */
  public long nowMillis() {
    return clock.millis();
  }

  /** A mutation that also returns what it wrote. */
  private record Captured<T extends @Nullable Object>(VersionedUpdate<T> mutation)
      implements Mutation<Applied<T>> {
    @Override
    public boolean needsElements() {
      return mutation.needsElements();
    }

    @Override
    public boolean needsVersion() {
      return mutation.needsVersion();
    }

    @Override
    public Outcome<Applied<T>> apply(@Nullable Entry stored) {
      Outcome<T> outcome = mutation.apply(stored);
      return new Outcome<>(
          new Applied<>(outcome.result(), outcome.entry(), mutation.delta()),
          outcome.action(),
          outcome.entry());
    }
  }

  /** Changes a row, and notifies the listener for changes. */
  <T extends @Nullable Object> void mutate(
      Key key, Mutation<T> mutation, Completion<T> done, long origin) {
    new NotifyingUpdate<>(store, lost, listener, key, mutation, done, origin).run();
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

  private <T extends @Nullable Object> StoreTransaction<T> onRows(
      Transaction<T> work, @Nullable RecordedEvents recorder) {
    long nowMillis = clock.millis();
    return rows -> {
      restart(recorder);
      return new RowsView(rows, nowMillis, recorder, Authority.WITHOUT_LEASE).run(work);
    };
  }

  private static @Nullable Entry live(@Nullable Entry stored, long nowMillis) {
    return stored != null && stored.isLive(nowMillis) ? stored : null;
  }

  private static ScanPage liveRows(ScanPage page, long nowMillis) {
    List<ScanPage.Row> live = new ArrayList<>(page.rows().size());
    for (ScanPage.Row row : page.rows()) {
      if (row.entry().isLive(nowMillis)) {
        live.add(row);
      }
    }
    return new ScanPage(page.nextCursor(), live);
  }

  /** A transaction's view of the store's rows. */
  private class RowsView implements Transaction.View {
    private final StoreTransaction.Rows rows;
    private final long nowMillis;
    private final @Nullable RecordedEvents recorder;
    private final Authority authority;
    private Claims.@Nullable Claim claim;

    /** The rows that a repeated transaction has changed, as they were; null if it is the first. */
    private @Nullable Map<Key, Optional<Entry>> rowsBefore;

    RowsView(
        StoreTransaction.Rows rows,
        long nowMillis,
        @Nullable RecordedEvents recorder,
        Authority authority) {
      this.rows = rows;
      this.nowMillis = nowMillis;
      this.recorder = recorder;
      this.authority = authority;
    }

    /** Does the work, and abandons it at its end if it has changed a key that is claimed. */
    <R extends @Nullable Object> R run(Transaction<R> work) {
      OtherAttempt other = work.otherAttempt();
      return other != null && other.mayHaveRun(nowMillis, authority)
          ? repeat(work, other)
          : runOnce(work);
    }

    /** Does the work again, and abandons it at its end if that could undo what others wrote. */
    private <R extends @Nullable Object> R repeat(Transaction<R> work, OtherAttempt otherAttempt) {
      Map<Key, Optional<Entry>> before = new HashMap<>();
      rowsBefore = before;
      R result = runOnce(work);
      before.forEach(
          (key, stored) -> {
            Entry old = stored.orElse(null);
            otherAttempt.check(old, live(old, nowMillis), read(key), nowMillis);
          });
      return result;
    }

    private <R extends @Nullable Object> R runOnce(Transaction<R> work) {
      R result = work.run(this);
      if (claim != null) {
        throw new Claims.ClaimedException(claim);
      }
      return result;
    }

    @Override
    public long nowMillis() {
      return nowMillis;
    }

    @Override
    public @Nullable Entry read(Key key) {
      return live(rows.read(key), nowMillis);
    }

    @Override
    public StoreTransaction.Held hold(Key key) {
      StoreTransaction.Held held = rows.hold(key);
      Entry entry = held.entry();
      if (entry == null || entry.isLive(nowMillis)) {
        return held;
      }
      held.close();
      return StoreTransaction.Held.of(null);
    }

    @Override
    public <R extends @Nullable Object> R update(Key key, Update<R> update) {
      if (rowsBefore != null) {
        rowsBefore.computeIfAbsent(key, same -> Optional.ofNullable(rows.read(same)));
      }
      return mutate(key, versioned(key, update, nowMillis, recorder != null, authority, null));
    }

    <R extends @Nullable Object> R mutate(Key key, VersionedUpdate<R> versioned) {
      R result = rows.mutate(key, versioned);
      if (claim == null && versioned.hasEffect()) {
        claim = claims.on(key);
      }
      if (recorder != null) {
        versioned.publish(key, recorder);
      }
      return result;
    }

    @Override
    public void happened(Key key, KeyEvent event) {
      if (recorder != null) {
        recorder.happened(key, event);
      }
    }

    @Override
    public void flush(int database, long upTo) {
      versioning.clock().observe(upTo);
      rows.flush(database, upTo);
    }

    @Override
    public void swap(int one, int other) {
      rows.swap(one, other);
    }

    @Override
    public long size(int database) {
      return rows.size(database);
    }

    @Override
    public long sizeWithExpiry(int database) {
      return store.sizeWithExpiry(database);
    }

    @Override
    public ScanPage scan(int database, long cursor, int maxKeys) {
      return liveRows(rows.scan(database, cursor, maxKeys), nowMillis);
    }
  }
}
