package dev.rondo.cluster.request.read;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.DelegatingCompletion;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.LeaseEndedException;
import dev.rondo.cluster.data.keyspace.WriteIntentException;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replication.UnconfirmedKeys;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction.Held;
import dev.rondo.storage.version.HybridInstant;
import dev.rondo.storage.version.WriteIntent;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads this node's copy as the slot's leaseholder. The result is a version of the present term
 * that a majority has confirmed, a leased version in a clean slot, or that an up-to-date slot has
 * no row. Any other row is written back first. At a write intent the read waits. Thread-safe.
 */
public final class LeaseholderReads {
  /** How often a read may restart because its key keeps changing. */
  private static final int MAX_RETRIES = 16;

  /** Waits for the lease, reads a majority if necessary, and writes the row back. */
  public interface WriteBack {
    /**
     * Starts the write-back of a key.
     *
     * @param done receives whether the key has a row
     */
    void run(Key key, Level level, long deadlineNanos, Completion<Boolean> done);
  }

  private final ClusterState state;
  private final Replica local;
  private final SlotLeases leases;
  private final UnconfirmedKeys unconfirmed;
  private final MissingRows missingRows;
  private final WriteBack writeBack;
  private final WriteIntentException.Waiting intents;

  public LeaseholderReads(
      ClusterState state,
      Replica local,
      SlotLeases leases,
      UnconfirmedKeys unconfirmed,
      WriteBack writeBack,
      WriteIntentException.Waiting intents) {
    this.intents = intents;
    this.state = state;
    this.local = local;
    this.leases = leases;
    this.unconfirmed = unconfirmed;
    this.missingRows = new MissingRows(state, local, leases);
    this.writeBack = writeBack;
  }

  /**
   * Reads a key.
   *
   * @param done fails with a {@link LeaseEndedException} if this node has no lease
   */
  void read(Reads.Request request, Completion<@Nullable Entry> done) {
    if (!waitsForBatch(request, done, this::read)) {
      new Read(request, done).start();
    }
  }

  /** Reads a key like {@link #read}, but first waits for a lease that is about to be granted. */
  void awaitAndRead(Reads.Request request, Completion<@Nullable Entry> done) {
    if (!waitsForBatch(request, done, this::awaitAndRead)) {
      new Read(request, done).writeBack();
    }
  }

  /** Returns whether a batch has locked the key. The read then begins again after that batch. */
  private boolean waitsForBatch(
      Reads.Request request,
      Completion<@Nullable Entry> done,
      BiConsumer<Reads.Request, Completion<@Nullable Entry>> again) {
    RuntimeException obstacle = batchAt(request);
    if (obstacle != null) {
      done.enters(Stage.QUEUE);
      local
          .locks(state.region())
          .<@Nullable Entry>retrying(
              done, request.deadlineNanos(), then -> again.accept(request, then))
          .failure(obstacle);
    }
    return obstacle != null;
  }

  private @Nullable RuntimeException batchAt(Reads.Request request) {
    return request.returnsIntent()
        ? null
        : local.locks(state.region()).obstacleToRead(request.key(), request.lock());
  }

  /** See {@link Reads#readAtOnce}. It makes the checks of a single read, in the same order. */
  @Nullable Held[] readAtOnce(List<Key> keys, boolean isSerial) {
    KeyLocks locks = local.locks(state.region());
    long[] terms = new long[keys.size()];
    @Nullable StoredRow[] stored = new StoredRow[keys.size()];
    long bytes = 0;
    for (int i = 0; i < stored.length && bytes <= MapElements.MAX_PRELOADED_BYTES; i++) {
      Key key = keys.get(i);
      terms[i] = leases.term(key.slot());
      // a write in flight may have begun before the reader locked the key, so it must not be missed
      boolean isQuiet =
          terms[i] != SlotLeases.NO_TERM
              && locks.obstacleToRead(key, null) == null
              && !unconfirmed.isListed(key);
      StoredRow row = isQuiet ? local.store().readInMemory(key) : null;
      stored[i] = row;
      bytes += row == null || row.body() == null ? 0 : row.entry().elements().memoryBytes();
    }
    // checked after the reads: this process may have paused before them
    IntPredicate isHeld = leases.heldNow();
    HybridInstant now = local.hybridClock().now();
    @Nullable Held[] rows = new Held[keys.size()];
    for (int i = 0; i < rows.length; i++) {
      Key key = keys.get(i);
      StoredRow row = stored[i];
      Entry entry = row == null ? null : row.entryOrNull();
      if (row != null
          && isHeld.test(key.slot())
          && !hasIntent(entry)
          && locks.obstacleToRead(key, null) == null
          && isFinalIn(terms[i], key.slot(), entry, isSerial, () -> now)
          && !unconfirmed.isListed(key)
          && leases.term(key.slot()) == terms[i]) {
        rows[i] = Held.pinning(entry);
      }
    }
    return rows;
  }

  private boolean hasIntent(@Nullable Entry stored) {
    return stored != null && state.intentOf(stored.version()) != null;
  }

  /** Whether a row, or its absence, needs no write-back in a term: rules 5 and 12. */
  private boolean isFinalIn(
      long term, int slot, @Nullable Entry stored, boolean isSerial, Supplier<HybridInstant> now) {
    // like a missing row, a row of other scopes has no ballot
    if (stored == null || stored.version().isForeignTo(state.leasedActor())) {
      return leases.isUpToDate(slot) && !missingRows.needTombstone(slot, isSerial, now.get());
    }
    return stored.version().isOfTerm(state.leasedActor(), leases.lowestFinalBallot(slot, term));
  }

  /** See {@link Reads#ageNanos}. */
  long ageNanos(List<Key> keys) {
    IntPredicate isHeld = leases.heldNow();
    for (Key key : keys) {
      if (!isHeld.test(key.slot()) || unconfirmed.isListed(key)) {
        return 0;
      }
    }
    return local.barrier() != null
        ? 0
        : Math.min(leases.ageOfTermsNanos(), local.ages().youngestNanos(keys));
  }

  private final class Read extends DelegatingCompletion<@Nullable Entry> {
    private final Reads.Request request;
    private final Completion<@Nullable Entry> done;
    private long term;
    private int retries;

    /** The term in which the key has passed {@link #writeBack}; 0 for none. */
    private long checkedTerm;

    /** The first write intent that this read met on a version of {@link #term}; null for none. */
    private @Nullable WriteIntent firstIntent;

    Read(Reads.Request request, Completion<@Nullable Entry> done) {
      super(done);
      this.request = request;
      this.done = done;
    }

    void start() {
      if (retries++ > MAX_RETRIES) {
        done.failure(ClusterException.unconfirmed());
        return;
      }
      long present = leases.term(request.slot());
      firstIntent = present == term ? firstIntent : null;
      term = present;
      local.storedUnconfirmed(request.key(), request.needsElements(), this);
    }

    @Override
    public void success(@Nullable Entry stored) {
      // checked after the read: this process may have paused before it
      if (leases.held(request.slot()) == null) {
        done.failure(new LeaseEndedException());
      } else if (stored != null && hasIntent(stored) && !hasIntentSinceStart(stored)) {
        atIntent(stored);
      } else if (!isFinal(stored)) {
        writeBack();
      } else if (unconfirmed.isListed(request.key())) {
        awaitMajority(stored == null ? null : stored.owned());
      } else {
        succeed(stored);
      }
    }

    @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
    private void atIntent(Entry stored) {
      if (request.returnsIntent()) {
        done.success(stored);
        return;
      }
      firstIntent =
          firstIntent == null && isOfTerm(stored) ? state.intentOf(stored.version()) : firstIntent;
      done.enters(Stage.QUEUE);
      retries--; // the deadline bounds these retries
      intents.await(
          WriteIntentException.at(request.key(), stored.version(), state::decides),
          request.deadlineNanos(),
          Completions.then(done, _ -> start()));
    }

    /**
     * Whether the row's write intent was set after this read began. The version under the intent
     * was then the latest at some moment of the read, and may be returned. Without this rule, a
     * read of a busy key could wait for one intent after another.
     */
    private boolean hasIntentSinceStart(Entry stored) {
      return firstIntent != null
          && !firstIntent.equals(state.intentOf(stored.version()))
          && stored.firstEndMillis() >= local.nowMillis();
    }

    private boolean isOfTerm(Entry stored) {
      return stored.version().isOfTerm(state.leasedActor(), term);
    }

    private boolean isFinal(@Nullable Entry stored) {
      return isFinalIn(term, request.slot(), stored, request.isFinal(), local.hybridClock()::now)
          || (stored != null && term == checkedTerm && mayFollowWriteBack(stored));
    }

    /**
     * Whether a row that this read has written back is final without a ballot of the term as its
     * latest event. A row of other scopes gets no ballot. LOCAL writes are concurrent with the
     * read, and could follow each further write-back.
     */
    private boolean mayFollowWriteBack(Entry stored) {
      return stored.version().isForeignTo(state.leasedActor())
          || (state.hasRegions()
              && stored.version().clock().counterOf(state.leasedActor()) >= term);
    }

    private void awaitMajority(@Nullable Entry stored) {
      // the open write may be a renewal that began in time
      boolean readsAgain =
          stored != null && (stored.isTemporary() || stored.isExpired(local.nowMillis()));
      switch (unconfirmed.verdict(
          request.key(),
          Entry.versionOf(stored),
          request.deadlineNanos(),
          readsAgain ? this::start : () -> awaitMajority(stored),
          () -> done.failure(ClusterException.unconfirmed()))) {
        case CONFIRMED -> succeed(stored);
        case WAITS -> done.enters(Stage.REPLICAS); // continues when the write has ended
        case DOUBTFUL -> writeBack();
      }
    }

    /**
     * Returns the entry, or restarts the read if the term has changed. In a later term, the row or
     * the write that confirms it may be another leaseholder's. The row may also be that of a batch
     * which has locked the key since the read began; it is then returned after that batch.
     */
    @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
    private void succeed(@Nullable Entry stored) {
      if (leases.term(request.slot()) != term) {
        start();
      } else if (batchAt(request) == null) {
        done.success(stored);
      } else {
        Entry kept = stored == null ? null : stored.owned();
        boolean isTemporary = kept != null && kept.isTemporary();
        if (!waitsForBatch(
            request,
            done,
            isTemporary ? LeaseholderReads.this::read : (_, then) -> then.success(kept))) {
          done.success(kept);
        }
      }
    }

    @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
    void writeBack() {
      if (isAbandoned()) {
        done.failure(ClusterException.unavailable("the read has passed its deadline"));
        return;
      }
      writeBack.run(
          request.key(),
          request.isFinal() ? Level.Named.SERIAL : state.majority(),
          request.deadlineNanos(),
          Completions.then(
              done,
              hasRow -> {
                if (hasRow) {
                  checkedTerm = term;
                  start();
                } else {
                  done.success(null);
                }
              }));
    }
  }
}
