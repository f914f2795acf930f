package dev.rondo.cluster.read;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.DelegatingCompletion;
import dev.rondo.cluster.keyspace.LeaseEndedException;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.WriteIntentException;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.WriteIntent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads this node's copy as the slot's leaseholder. The result is a version of the present term
 * that a majority has confirmed, a leased version in a clean slot, or that an up-to-date slot has
 * no row. Any other row is written back first. At a write intent the read waits. Thread-safe.
 */
public final class LeaseholderReads {
  /** How often a read starts again because its key keeps changing. */
  private static final int MAX_RETRIES = 16;

  /** Waits for the lease, reads a majority if necessary, and writes the row back. */
  public interface WriteBack {
    /**
     * Starts.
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
    new Read(request, done).start();
  }

  /** As {@link #read}, but waits for a lease that is about to come. */
  void awaitAndRead(Reads.Request request, Completion<@Nullable Entry> done) {
    new Read(request, done).writeBack();
  }

  /** See {@link Reads#ageNanos}. */
  long ageNanos(List<Key> keys) {
    for (Key key : keys) {
      if (leases.held(key.slot()) == null || unconfirmed.isListed(key)) {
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

    /** The first write intent that it met on a version of {@link #term}; null for none. */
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
      local.stored(request.key(), request.needsElements(), this);
    }

    @Override
    public void success(@Nullable Entry stored) {
      // checked after the read: this process may have paused before it
      if (leases.held(request.slot()) == null) {
        done.failure(new LeaseEndedException());
      } else if (stored != null
          && state.intentOf(stored.version()) != null
          && !hasIntentSinceStart(stored)) {
        atIntent(stored);
      } else if (stored == null ? !isAbsenceCertain() : !isFinal(stored)) {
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
      retries--; // the deadline ends this
      intents.await(
          WriteIntentException.at(request.key(), stored.version(), state::decides),
          request.deadlineNanos(),
          Completions.then(done, ended -> start()));
    }

    /**
     * A second write intent was set during this read, so the version under it was the latest then.
     * Without this, a read of a busy key could meet one intent after the other.
     */
    private boolean hasIntentSinceStart(Entry stored) {
      return firstIntent != null
          && !firstIntent.equals(state.intentOf(stored.version()))
          && stored.firstEndMillis() >= local.nowMillis();
    }

    private boolean isOfTerm(Entry stored) {
      return stored.version().isOfTerm(state.leasedActor(), term);
    }

    private boolean isFinal(Entry stored) {
      if (stored.version().isForeignTo(state.leasedActor())) {
        return isAbsenceCertain() || term == checkedTerm; // like a missing row, it has no ballot
      }
      return isOfTerm(stored)
          || hasOnlyChangedInRegions(stored)
          || stored
              .version()
              .isOfTerm(state.leasedActor(), leases.lowestFinalBallot(request.slot(), term));
    }

    /**
     * Whether this read has written the row back, and LOCAL writes have followed. They are
     * concurrent with it, and could follow each further write-back.
     */
    private boolean hasOnlyChangedInRegions(Entry stored) {
      return term == checkedTerm
          && state.hasRegions()
          && stored.version().clock().counterOf(state.leasedActor()) >= term;
    }

    private boolean isAbsenceCertain() {
      return leases.isUpToDate(request.slot())
          && !missingRows.needTombstone(request.slot(), request.isFinal());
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
        case WAITS -> {
          // continues when the write has ended
        }
        case DOUBTFUL -> writeBack();
      }
    }

    /** In a later term, the row or the write that confirms it may be another leaseholder's. */
    @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
    private void succeed(@Nullable Entry stored) {
      if (leases.term(request.slot()) == term) {
        done.success(stored);
      } else {
        start();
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
          request.isFinal() && !state.isProvisional() ? Level.Named.SERIAL : state.majority(),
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
