package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.Lists;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.RowVersion;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Merges what other replicas have written into this node's copies. Thread-safe. */
public final class Merges {
  /** The {@code settledUpTo} of an entry that was not found by comparing replicas. */
  public static final long NOT_COMPARED = EntryMerge.UNKNOWN;

  private final Replica replica;
  private final Store store;
  private final InstantSource clock;
  private final RecentDeltas recent;
  private final RangeMergeQueue queue = new RangeMergeQueue();
  private final ContestedKeys contested = new ContestedKeys();
  private final DoubleClaims doubleClaims;

  /**
   * @param replica has the copies
   * @param clock decides which keys have expired
   * @param recent receives the deltas that were merged
   */
  Merges(Replica replica, Store store, InstantSource clock, RecentDeltas recent) {
    this.replica = replica;
    this.store = store;
    this.clock = clock;
    this.recent = recent;
    this.doubleClaims = new DoubleClaims(clock);
  }

  /**
   * Merges what a transaction of another replica has written into this node's copies, all of it or
   * nothing.
   *
   * @param flushed as in {@link AppliedTransaction#flushed}
   * @param done receives false if a copy has not seen all writes before those of a delta: nothing
   *     was done, and whole entries are needed
   */
  public void mergeAll(
      Map<Integer, Long> flushed, List<IncomingRow> incoming, Completion<Boolean> done) {
    incoming.forEach(row -> replica.observe(row.latestHybridTime()));
    incoming.forEach(row -> doubleClaims.arrives(row.key(), row.entry(), row.delta()));
    flushed.values().forEach(replica::observe);
    long nowMillis = clock.millis();
    Function<RowTransaction.Attempt, Boolean> work =
        attempt -> {
          for (IncomingRow row : incoming) {
            EntryDelta delta = row.delta();
            if (delta != null
                && !deltaMerge(row.key(), delta).fits(attempt.rows().read(row.key()))) {
              return false;
            }
          }
          flushed.forEach(attempt::flush);
          incoming.forEach(row -> merge(row, attempt, nowMillis));
          return true;
        };
    List<Key> keys = flushed.isEmpty() ? Lists.map(incoming, IncomingRow::key) : null;
    new RowTransaction<>(replica, keys, work, 0, done).restartable(true).start();
  }

  /**
   * Applies flushes of the cluster. Older versions are refused from then on.
   *
   * @param times the flush time of each database
   * @param mayEmpty is asked under the lock of all keys, for each database whose time is new. If it
   *     returns false, the rows stay until {@link #dropFlushed} is called for them
   */
  public void flush(Map<Integer, Long> times, IntPredicate mayEmpty, Completion<Done> done) {
    times.values().forEach(replica::observe);
    Function<RowTransaction.Attempt, Done> work =
        attempt -> {
          times.forEach((database, time) -> {
            if (time == store.flushedUpTo(database)) {
              return;
            }
            if (time < store.flushedUpTo(database)) {
              attempt.noteOvertakenFlush(database, time); // the flush still holds writes back
            } else if (mayEmpty.test(database)) {
              attempt.flush(database, time);
            } else {
              attempt.noteFlush(database, time);
            }
          });
          return Done.DONE;
        };
    new RowTransaction<>(replica, null, work, 0, done).start();
  }

  /** Removes the row of a key unless it has changed after the last flush of its database. */
  public void dropFlushed(Key key, Completion<Done> done) {
    write(
        key,
        new Mutation<Done>() {
          @Override
          public boolean needsElements() {
            return false;
          }

          @Override
          public Outcome<Done> apply(@Nullable Entry stored) {
            return stored != null && stored.version().isFlushedBy(store.flushedUpTo(key.database()))
                ? Outcome.purge(Done.DONE)
                : Outcome.keep(Done.DONE);
          }
        },
        done);
  }

  private void merge(IncomingRow row, RowTransaction.Attempt attempt, long nowMillis) {
    Key key = row.key();
    Entry entry = row.entry();
    EntryDelta delta = row.delta();
    if (entry != null) {
      if (merge(key, entry, false, attempt, nowMillis) == EntryMerge.Result.NEEDS_ELEMENTS) {
        var _ = merge(key, entry, true, attempt, nowMillis);
      }
    } else if (delta != null) {
      attempt.write(key, deltaMerge(key, delta));
    }
  }

  private EntryMerge.Result merge(
      Key key, Entry entry, boolean needsElements, RowTransaction.Attempt attempt, long nowMillis) {
    EntryMerge merge =
        new EntryMerge(
            entry,
            store,
            key,
            EntryMerge.UNKNOWN,
            earlyCreations(),
            contested,
            needsElements,
            Merges::refuseIfTooLarge);
    return attempt.write(key, RowWrite.ofMerge(merge, nowMillis, attempt.isObserved()));
  }

  /**
   * Throws if an entry is too large to merge in memory, because a transaction cannot merge in
   * ranges. Hints then deliver the transaction's rows.
   */
  private static boolean refuseIfTooLarge(Entry stored) {
    RowEncoding.requireFitsMemory(stored);
    return false;
  }

  private DeltaMerge deltaMerge(Key key, EntryDelta delta) {
    return new DeltaMerge(delta, store, key.database(), clock.millis());
  }

  /**
   * Merges the entry of another replica into this node's copy, unless it is older than the last
   * flush of the database.
   *
   * @param withDeadline wraps {@code done} if the merge needs ranges, and so may wait for a
   *     transfer
   * @param done receives whether that changed the copy
   */
  public void merge(
      Key key,
      Entry incoming,
      UnaryOperator<Completion<Boolean>> withDeadline,
      Completion<Boolean> done) {
    mergeEntry(key, incoming, EntryMerge.UNKNOWN, false, withDeadline, done);
  }

  /**
   * Merges an entry that a comparison of replicas has found to be live, although it may be older
   * than the event up to which its slot is settled.
   *
   * @param settledUpTo that event at the time of the comparison; see {@link
   *     dev.rondo.storage.store.MerkleStore#settledUpTo(int)}
   */
  public void mergeLive(Key key, Entry incoming, long settledUpTo, Completion<Boolean> done) {
    mergeEntry(key, incoming, settledUpTo, false, UnaryOperator.identity(), done);
  }

  private void mergeEntry(
      Key key,
      Entry incoming,
      long settledUpTo,
      boolean needsElements,
      UnaryOperator<Completion<Boolean>> withDeadline,
      Completion<Boolean> done) {
    replica.observe(incoming.latestHybridTime());
    doubleClaims.arrives(key, incoming, null);
    write(
        key,
        new EntryMerge(
            incoming,
            store,
            key,
            settledUpTo,
            earlyCreations(),
            contested,
            needsElements,
            replica.encoding()::isLarge),
        Completions.then(
            done,
            result -> {
              switch (result) {
                case CHANGED, UNCHANGED -> done.success(EntryMerge.changed(result));
                case NEEDS_ELEMENTS ->
                    mergeEntry(key, incoming, settledUpTo, true, withDeadline, done);
                case NEEDS_RANGES ->
                    mergeRanges(
                        key,
                        RangeSource.of(incoming),
                        incoming.version(),
                        settledUpTo,
                        withDeadline.apply(done));
              }
            }));
  }

  /**
   * Merges another copy like {@link #mergeLive}, but reads only the ranges that differ. That may
   * take long.
   *
   * @param wanted the version that the other copy is known to have
   */
  public void mergeRanges(
      Key key, RangeSource source, RowVersion wanted, long settledUpTo, Completion<Boolean> done) {

    queue.run(
        new RangeMergeQueue.Line(key, source.isFar()),
        settledUpTo == NOT_COMPARED,
        ended -> new RangeMerge(replica, key, settledUpTo, ended).start(source, wanted),
        wanted.isRegional()
            ? Completions.then(done, changed -> noteContested(key, wanted, changed, done))
            : done);
  }

  private void noteContested(
      Key key, RowVersion incoming, boolean changed, Completion<Boolean> done) {
    replica.stored(
        key,
        false,
        Completions.<@Nullable Entry>then(
            done,
            stored -> {
              contested.merged(key, incoming, Entry.versionOf(stored));
              done.success(changed);
            }));
  }

  EarlyCreations earlyCreations() {
    return new EarlyCreations(replica.expiryDoubt(), clock.millis());
  }

  public DoubleClaims doubleClaims() {
    return doubleClaims;
  }

  public ContestedKeys contested() {
    return contested;
  }

  /** Whether a write, read or hint waits until the ranges of a key are merged. */
  public boolean delaysOthers(Key key) {
    return queue.delaysOthers(key);
  }

  /**
   * Merges the changed part of a large collection into this node's copy.
   *
   * @param done receives false if this copy has not seen all previous writes: nothing was done, and
   *     the whole entry is needed
   */
  public void merge(Key key, EntryDelta delta, Completion<Boolean> done) {
    replica.observe(delta.latestHybridTime());
    doubleClaims.arrives(key, null, delta);
    DeltaMerge write = deltaMerge(key, delta);
    start(
        key,
        write,
        Completions.map(
            done,
            merged -> {
              Entry written = write.written();
              if (written != null) {
                recent.add(key, delta, written.elements().weightBytes());
              }
              return merged;
            }));
  }

  <T> void write(Key key, Mutation<T> merge, Completion<T> done) {
    start(key, RowWrite.ofMerge(merge, clock.millis(), replica.events().isListening()), done);
  }

  private <T> void start(Key key, RowWrite<T> write, Completion<T> done) {
    new SingleWrite<>(
            replica, SingleWrite.Kind.MERGED, WritePermit.WITHOUT_LEASE, key, write, 0, done)
        .start();
  }
}
