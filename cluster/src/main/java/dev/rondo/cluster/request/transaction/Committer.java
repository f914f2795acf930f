package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.NotOneRecordException;
import dev.rondo.cluster.data.keyspace.OpenCommits;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.request.clone.CloneDelivery;
import dev.rondo.cluster.request.coordinator.WriteAdmission;
import dev.rondo.cluster.request.quorum.ReplicaAvailability;
import dev.rondo.cluster.request.scratch.ScratchView;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.WriteAll.Basis;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import java.util.List;

/** Ends the attempts whose work has run, each in its {@link CommitMode}. Thread-safe. */
final class Committer {
  /**
   * The most bytes of changes in a transaction record, which holds the values in memory several
   * times. Larger changes of several keys are rejected.
   */
  private static final long MAX_RECORD_BYTES =
      Math.min(256L << 20, MapElements.MAX_COPIED_BYTES / 2);

  // A commit holds its changes up to seven times: also in its record, in two forms of the
  // transaction table's row, and in messages. These are the copies that no other charge covers.
  private static final long COPIES = 2;
  private static final long SCRIPT_COPIES = 4;

  // Work above these limits is answered only after its effects are applied. Its memory then stays
  // counted, and the client's next command does not wait long at its write intents.
  private static final long MAX_PENDING_BYTES = 64 << 10;
  private static final int MAX_PENDING_KEYS = KeyGroups.KEYS_AT_ONCE;

  /**
   * An attempt whose work has run.
   *
   * @param replicas the replication factor
   * @param mayBeRecord whether the commit may be an atomic record, if its keys allow that
   */
  record Result(
      TransactionSpec spec,
      Attempt attempt,
      Inputs inputs,
      ScratchView view,
      AttemptTime time,
      int replicas,
      boolean mayBeRecord) {}

  private final ClusterState state;
  private final ReplicaAvailability availability;
  private final WriteAdmission writes;
  private final Replica local;
  private final Deadlines deadlines;
  private final Leaseholders leaseholders;

  private final Resolver resolver;
  private final CloneDelivery clones;
  private final TransactionCounts counts;
  private final PendingEffects effects;
  private final OpenCommits open;

  Committer(
      ClusterState state,
      ReplicaAvailability availability,
      WriteAdmission writes,
      Replica local,
      Deadlines deadlines,
      Leaseholders leaseholders,
      Resolver resolver,
      CloneDelivery clones,
      TransactionCounts counts,
      PendingEffects effects,
      OpenCommits open) {
    this.open = open;
    this.state = state;
    this.availability = availability;
    this.writes = writes;
    this.local = local;
    this.deadlines = deadlines;
    this.leaseholders = leaseholders;

    this.resolver = resolver;
    this.clones = clones;
    this.counts = counts;
    this.effects = effects;
  }

  OpenCommits open() {
    return open;
  }

  /** Checks that the keys are as they were read, and changes nothing. */
  void validate(Result result, Completion<Done> done) {
    if (result.inputs().isSnapshotAt(result.view().nowMillis())
        || !result.spec().validatesReads()) {
      result.time().whenDue(() -> done.success(Done.DONE));
      return;
    }
    List<UsedKey> read = Lists.map(result.view().usedKeys(), UsedKey::asRead);
    result.time().whenDue(read, used -> validate(result, used, beforeEffects(done)));
  }

  private void validate(Result result, List<UsedKey> used, Completion<Done> done) {
    TransactionSpec spec = result.spec();
    if (used.isEmpty()) {
      done.success(Done.DONE);
    } else if (!spec.asWriter()
        || leasesOf(result, used, levelOf(result, used)) == CommitMode.Leases.HELD) {
      result.inputs().validate(used, true, done);
    } else if (spreadOf(used) != CommitMode.Spread.SEVERAL_COORDINATORS) {
      directWrites(result, spec.level()).together(used, Basis.NOTHING, Fence.NONE, done);
    } else if (spec.needs(state, used) == CommitMode.Work.ISOLATED) {
      done.failure(noMajority());
    } else if (result.inputs().areLocked()) {
      done.success(Done.DONE);
    } else {
      done.failure(new ConflictException(null));
    }
  }

  /** Commits the changes of an attempt. */
  void commit(Result result, Fence fence, Completion<Done> done) {
    // check the fence first, so that abandoned work sets no intents at which readers would wait
    fence.await(
        local.continuingByKeys(
            result.spec().keys().size(),
            Completions.then(beforeEffects(done), _ -> write(result, fence, done))));
  }

  private void write(Result result, Fence fence, Completion<Done> done) {
    List<UsedKey> used = result.view().usedKeys();
    Level level = levelOf(result, used);
    CommitMode.Leases leases = leasesOf(result, used, level);

    long bytes = UsedKey.bytesOf(used);
    boolean fitsRecord = bytes <= MAX_RECORD_BYTES;
    long copies = result.spec().isScript() ? SCRIPT_COPIES : COPIES;
    if (fitsRecord && !result.inputs().tryHold(copies * bytes)) {
      done.failure(StoreException.overloaded("node-memory has no room to commit the changes"));
      return;
    }
    CommitMode.Spread spread = spreadOf(used);
    if (spread == CommitMode.Spread.ONE_KEY
        && !fence.equals(Fence.NONE)
        && !state.self().equals(leaseholders.leaseholderOf(used.getFirst().key().slot(), level))) {
      spread = CommitMode.Spread.ONE_KEY_BEYOND_FENCE;
    }
    CommitMode.Work work = result.spec().needs(state, used);
    CommitMode mode = CommitMode.choose(work, spread, leases, fitsRecord);
    if (mode == CommitMode.NON_ATOMIC
        && leases == CommitMode.Leases.MISSING
        && work != CommitMode.Work.CLONE
        && !availability.allowsFallbacks(level)) {
      mode = CommitMode.NO_MAJORITY; // only the keys with a majority would change
    }
    if (mode == CommitMode.TWO_PHASE
        && result.mayBeRecord()
        && writes.takesRecord(UsedKey.keysOf(used), level)) {
      mode = CommitMode.ONE_RECORD;
    }
    Fence ofSingleKey = spread == CommitMode.Spread.ONE_KEY ? fence : Fence.NONE;

    switch (mode) {
      case SINGLE_KEY ->
          result
              .time()
              .whenDue(() ->
                  directWrites(result, level).together(used, Basis.NOTHING, ofSingleKey, done));
      case ONE_RECORD -> commitAsRecord(result, used, level, fence, done);
      case TWO_PHASE -> commitInTwoPhases(result, used, level, fence, done);
      case ONE_BATCH ->
          result
              .time()
              .whenDue(() ->
                  directWrites(result, level)
                      .together(
                          used,
                          leases == CommitMode.Leases.MISSING ? Basis.NO_LEASE : Basis.NOTHING,
                          Fence.NONE,
                          done));
      case NON_ATOMIC -> result.time().whenDue(() -> writeOneByOne(result, used, level, done));
      case TOO_LARGE ->
          done.failure(
              StoreException.tooLarge(
                  "a command or transaction on several keys can change at most "
                      + (MAX_RECORD_BYTES >> 20)
                      + " MB"));
      case NO_MAJORITY -> done.failure(noMajority());
    }
  }

  private void commitAsRecord(
      Result result, List<UsedKey> used, Level level, Fence fence, Completion<Done> done) {
    directWrites(result, level)
        .together(
            used,
            Basis.RECORD,
            fence,
            Completions.orElseOn(
                ClusterException.class,
                done,
                cause ->
                    done.failure(
                        NotOneRecordException.isObstacle(cause)
                            ? new NotOneRecordException()
                            : cause)));
  }

  private void commitInTwoPhases(
      Result result, List<UsedKey> used, Level level, Fence fence, Completion<Done> done) {
    Completion<Done> ended = Completions.after(open::end, done);
    open.begin(() -> {
      Commit commit = new Commit(state, local, leaseholders, resolver, result, level, used);
      commit.decide(
          fence,
          Completions.then(
              ended,
              _ -> {
                counts.commits.increment();
                result.attempt().client.endTurn();
                if (!commit.needsMoreThanAMajority() && mayReplyAtCommit(result, used)) {
                  applyInBackground(result.attempt(), commit);
                  done.success(Done.DONE);
                } else {
                  commit.apply(ended);
                }
              }));
    });
  }

  /**
   * Whether the reply may be sent before the effects are applied. The client's node expects that
   * only of commands and MULTI blocks that name keys of several slots. The reply to a client with
   * NOLOOP must wait, because it has to name the new versions.
   */
  private boolean mayReplyAtCommit(Result result, List<UsedKey> used) {
    return !result.spec().isScript()
        && !Commit.isExported(state)
        && Key.areCrossSlot(result.spec().keys())
        && result.attempt().client.origin() == 0
        && used.size() <= MAX_PENDING_KEYS
        && UsedKey.bytesOf(used) <= MAX_PENDING_BYTES;
  }

  /**
   * Applies the effects after the reply. Until then a flush still waits for the commit, and the
   * attempt keeps its locks.
   */
  private void applyInBackground(Attempt attempt, Commit commit) {
    long number = effects.begin();
    attempt.retain();
    commit.apply(
        Completions.always(() -> {
          attempt.close();
          open.end();
          effects.end(number);
        }));
  }

  private void writeOneByOne(
      Result result, List<UsedKey> used, Level level, Completion<Done> done) {
    if (!result.inputs().areLocked()) {
      done.failure(new ConflictException(null)); // the next attempt locks its keys
      return;
    }
    TransactionSpec spec = result.spec();
    DirectWrites direct = directWrites(result, level);
    List<UsedKey> changed = Lists.filter(used, UsedKey::isChanged);
    List<UsedKey> onlyRead = Lists.filter(used, key -> !key.isChanged());
    Key source = spec.work().kind() == Transaction.Kind.MOVES ? spec.keys().getFirst() : null;
    // One lock may have expired before a later one was granted. A changed key detects that by its
    // version, and the keys that were only read are validated here.
    result
        .inputs()
        .validate(
            Lists.filter(
                onlyRead, key -> leasesOf(result, List.of(key), level) == CommitMode.Leases.HELD),
            false,
            Completions.then(
                beforeEffects(done),
                _ -> {
                  if (spec.kind() == KeyLocks.Kind.CLONE) {
                    // the source of COPY is read from a snapshot, so its writers need not wait
                    onlyRead.forEach(key -> direct.release(key.key()));
                  }
                  direct.oneByOne(changed, source, result.view(), done);
                }));
  }

  private static Completion<Done> beforeEffects(Completion<Done> done) {
    return Completions.of(
        done::success, cause -> done.failure(ClusterException.beforeEffects(cause)));
  }

  private DirectWrites directWrites(Result result, Level level) {
    return new DirectWrites(deadlines, leaseholders, clones, result.attempt(), level);
  }

  private static ClusterException noMajority() {
    return ClusterException.unavailable("a transaction needs a majority of each of its slots");
  }

  private CommitMode.Spread spreadOf(List<UsedKey> used) {
    if (used.size() == 1) {
      return CommitMode.Spread.ONE_KEY;
    }
    return !Key.areCrossSlot(UsedKey.keysOf(used))
        ? CommitMode.Spread.ONE_COORDINATOR
        : CommitMode.Spread.SEVERAL_COORDINATORS;
  }

  /**
   * Returns the level of the commit. Keys with several coordinators need at least a majority, which
   * at a LOCAL level is that of one data centre.
   */
  private Level levelOf(Result result, List<UsedKey> used) {
    Level level = result.spec().level();
    return spreadOf(used) == CommitMode.Spread.SEVERAL_COORDINATORS
        ? level.orMajority(result.replicas())
        : level;
  }

  private CommitMode.Leases leasesOf(Result result, List<UsedKey> used, Level level) {
    if (!state.isLeased(level, state.replicas(used.getFirst().key().slot()))) {
      return CommitMode.Leases.NOT_NEEDED;
    }
    return Lists.all(used, key -> result.inputs().isLeased(key.key()))
        ? CommitMode.Leases.HELD
        : CommitMode.Leases.MISSING;
  }
}
