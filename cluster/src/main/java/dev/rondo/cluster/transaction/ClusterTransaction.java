package dev.rondo.cluster.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.RetryGuard;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.scratch.OpenTransaction;
import dev.rondo.cluster.scratch.ScratchView;
import dev.rondo.cluster.transaction.HolderRequest.Claimant;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.ClonedRanges;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An open transaction at its executor. It begins attempts until one has a result, and chooses the
 * way in which each ends.
 */
final class ClusterTransaction implements OpenTransaction {
  /** The ledger has the values in memory several times. Larger ones are written directly. */
  private static final long MAX_LEDGER_BYTES =
      Math.min(256L << 20, MapElements.MAX_COPIED_BYTES / 2);

  /** A reader disturbs no writer at first. */
  private static final int CONFLICTS_BEFORE_A_READER_CLAIMS = 2;

  /** Work that takes longer is checked for a stale view, and again after each further read. */
  private static final long CHECK_MILLIS = 20;

  /**
   * What a transaction is.
   *
   * @param keys those that are known in advance
   * @param level of its writes, or of its reads if it reads at their level
   * @param kind OPTIMISTIC for work on a thread that may wait, such as a script
   * @param validatesReads whether work that only reads needs one moment
   */
  record Plan(
      List<Key> keys,
      Level level,
      boolean asWriter,
      boolean validatesReads,
      Claims.Kind kind,
      Transaction<?> work) {
    boolean isScript() {
      return kind == Claims.Kind.OPTIMISTIC;
    }

    boolean isIsolated() {
      return isScript() || work.kind() == Transaction.Kind.ISOLATED;
    }
  }

  private final Transactions all;
  private final Parts node;
  private final Keyspace keyspace;
  private final Plan plan;
  private final Host host;
  private final Client client;
  private final Claims.Age age;

  /** The keys that an attempt reads first; those of earlier attempts are added. */
  private final Set<Key> known;

  private boolean claims;
  private int conflicts;

  /**
   * The key that ended the last attempt. It is claimed first: only an attempt without keys can wait
   * for an older one.
   */
  private @Nullable Key awaited;

  /** Null for a script that has met no failure yet, because it may run for long. */
  private @Nullable Long deadlineNanos;

  private volatile @Nullable Current current;

  /** A host that has waited too long closes it while a step is under way. */
  private volatile boolean isClosed;

  /** The open attempt. */
  private static final class Current {
    final Attempt attempt;
    final Inputs inputs;
    long nowMillis;
    @Nullable ScratchView view;
    long checkNanos;
    int checkedMoments = 1;

    Current(Attempt attempt, Inputs inputs) {
      this.attempt = attempt;
      this.inputs = inputs;
    }
  }

  ClusterTransaction(Transactions all, Keyspace keyspace, Plan plan, Host host) {
    this.all = all;
    this.node = all.node;
    this.keyspace = keyspace;
    this.plan = plan;
    this.host = host;
    this.client = new Client(plan.work().origin(), plan.work().turn());
    this.age = new Claims.Age(node.local().nextHybridTime(), node.state().self().actor());
    this.known = new LinkedHashSet<>(plan.keys());
    this.claims = plan.asWriter() && !plan.isScript();
    this.deadlineNanos = plan.isScript() ? null : node.deadline(known.size(), 0);
  }

  @Override
  public void begin(Completion<Done> done) {
    Claimant claimant = new Claimant(plan.kind(), age, node.local().nextHybridTime(), plan.level());
    Attempt attempt = new Attempt(node, all.holders, claimant, client);
    Inputs.Way way = new Inputs.Way(claims, plan.asWriter(), !plan.isScript());
    Current next = new Current(attempt, new Inputs(node, all.holders, attempt, way, host));
    current = next;
    all.began(attempt);
    if (isClosed) {
      endAttempt();
      return;
    }
    Completion<Done> read =
        Completions.of(
            rows -> hasRead(next, done), cause -> repeat(cause, () -> begin(done), done));
    List<Key> first = awaited == null ? List.of() : List.of(awaited);
    next.inputs.fetch(first, Completions.then(read, claimed -> next.inputs.fetch(known, read)));
  }

  private void hasRead(Current attempt, Completion<Done> done) {
    if (!plan.isScript() && claims && !hasTime()) {
      done.failure(new ConflictException(null)); // its client may have got TIMEOUT
      return;
    }
    attempt.nowMillis = node.local().nowMillis();
    attempt.checkNanos = node.timers().deadlineIn(CHECK_MILLIS);
    done.success(Done.DONE);
  }

  /** The size of what the work runs on. */
  long weightBytes() {
    return current().inputs.weightBytes();
  }

  private Current current() {
    return Objects.requireNonNull(current, "no attempt is open");
  }

  @Override
  public ScratchView newView() {
    Current attempt = current();
    Replica local = node.local();
    if (attempt.view != null) {
      attempt.view.close();
    }
    if (plan.kind() == Claims.Kind.CLONE) {
      local.observe(local.nextHybridTime() + ClonedRanges.RESERVED_DOTS);
    }
    ScratchView view =
        new ScratchView(
            local,
            local.writes().actors().cloning(),
            attempt.inputs,
            keyspace,
            host,
            attempt.nowMillis);
    attempt.view = view;
    RetryGuard other =
        local.writes().toCheck(plan.work().retryGuard(), attempt.nowMillis, heldSince());
    if (other != null) {
      view.repeats(other);
    }
    return view;
  }

  /** Every attempt of a forwarded command goes to the holder of its first key. */
  private long heldSince() {
    int slot = plan.keys().isEmpty() ? 0 : plan.keys().get(0).slot();
    return node.leases().held(slot) == null ? Long.MAX_VALUE : node.leases().term(slot);
  }

  @Override
  public boolean isDoomed() {
    Current attempt = current();
    Inputs inputs = attempt.inputs;
    if (node.timers().nowNanos() - attempt.checkNanos >= 0
        && inputs.moments() > attempt.checkedMoments
        && !claims) {
      attempt.checkedMoments = inputs.moments();
      attempt.checkNanos =
          node.timers().deadlineIn(CHECK_MILLIS * (1L + attempt.checkedMoments / 16));
      inputs.validate(
          inputs.versions(),
          false,
          Completions.orElseOn(
              ConflictException.class, Completions.always(() -> {}), inputs::stop));
    }
    return inputs.obstacle() != null;
  }

  @Override
  public void commit(Completion<Boolean> done) {
    end(true, done);
  }

  @Override
  public void validate(Completion<Boolean> done) {
    end(false, done);
  }

  private void end(boolean commits, Completion<Boolean> done) {
    Current attempt = current();
    ScratchView view = Objects.requireNonNull(attempt.view);
    Completion<Done> ended =
        Completions.of(
            succeeded -> {
              if (commits && !view.isExclusive()) {
                view.publish();
              }
              done.success(true);
            },
            cause -> repeat(cause, () -> done.success(false), done));
    RuntimeException obstacle = attempt.inputs.obstacle();
    if (obstacle != null) {
      ended.failure(obstacle);
      return;
    }
    try {
      if (commits) {

        host.committing();
      }
    } catch (RuntimeException refused) {
      done.failure(refused);
      return;
    }
    List<UsedKey> used = view.usedKeys();
    if (commits && view.isExclusive()) {
      writeExclusively(attempt, view, ended);
    } else if (commits && view.isChanged()) {
      write(attempt, view, used, ended);
    } else {
      check(attempt, used.stream().map(UsedKey::asRead).toList(), ended);
    }
  }

  /** Ends an attempt that changes nothing. */
  private void check(Current attempt, List<UsedKey> used, Completion<Done> done) {
    if (used.isEmpty()
        || attempt.inputs.isSnapshotAt(attempt.nowMillis)
        || !plan.validatesReads()) {
      done.success(Done.DONE);
    } else if (!plan.asWriter() || isLeased(attempt, used, levelOf(used))) {
      attempt.inputs.validate(used, true, done);
    } else if (all.haveOneCoordinator(Parts.keysOf(used))) {
      new DirectWrites(all, attempt.attempt, plan.level()).together(used, false, done);
    } else if (mayWriteOneByOne(done)) {
      done.success(Done.DONE);
    }
  }

  private void write(Current attempt, ScratchView view, List<UsedKey> used, Completion<Done> done) {
    boolean isClone = plan.kind() == Claims.Kind.CLONE;
    if (used.size() == 1 && !isClone) {
      new DirectWrites(all, attempt.attempt, plan.level()).together(used, false, done);
      return;
    }
    Level level = levelOf(used);
    boolean isLeased = isLeased(attempt, used, level);
    boolean hasOneCoordinator = all.haveOneCoordinator(Parts.keysOf(used));
    boolean fitsLedger = Parts.bytesOf(used) <= MAX_LEDGER_BYTES;
    boolean wantsMarks =
        !isClone  && needsLeases(used, level) && fitsLedger;
    boolean moves = plan.work().kind() == Transaction.Kind.MOVES;
    if (wantsMarks && isLeased) {
      Runnable committed =
          () -> {
            all.counts.commits.increment();
            client.endTurn();
          };
      new Commit(all, attempt.attempt, attempt.inputs, level, attempt.nowMillis, used)
          .start(committed, done);
    } else if (hasOneCoordinator && !isClone && !(moves && isLeased)) {
      // a failed move could come back in its source alone, so it is no single write under a lease
      new DirectWrites(all, attempt.attempt, level).together(used, wantsMarks, done);
    } else if (!fitsLedger && plan.isIsolated()) {
      done.failure(
          StoreException.tooLarge(
              "a transaction over several slots can change at most "
                  + (MAX_LEDGER_BYTES >> 20)
                  + " MB"));
    } else if (mayWriteOneByOne(done)) {
      writeOneByOne(attempt, view, used, level, done);
    }
  }

  /** If not, the attempt is ended. */
  private boolean mayWriteOneByOne(Completion<Done> done) {
    if (plan.isIsolated() && !plan.level().isLocal()) {
      done.failure(
          ClusterException.unavailable("a transaction needs a majority of each of its slots"));
      return false;
    }
    if (!claims) {
      done.failure(new ConflictException(null));
    }
    return claims;
  }

  private void writeOneByOne(
      Current attempt, ScratchView view, List<UsedKey> used, Level level, Completion<Done> done) {
    DirectWrites writes = new DirectWrites(all, attempt.attempt, level);
    List<UsedKey> changed = used.stream().filter(UsedKey::isChanged).toList();
    List<UsedKey> onlyRead = used.stream().filter(key -> !key.isChanged()).toList();
    Key source = plan.work().kind() == Transaction.Kind.MOVES ? plan.keys().get(0) : null;
    // a claim may have ended before a later one was granted; a write notices that by its version
    attempt.inputs.validate(
        onlyRead.stream().filter(key -> isLeased(attempt, List.of(key), level)).toList(),
        false,
        Completions.then(
            done,
            valid -> {
              if (plan.kind() == Claims.Kind.CLONE) {
                // the source of COPY is read from a snapshot, so its writers need not wait
                onlyRead.forEach(key -> writes.release(key.key()));
              }
              writes.oneByOne(changed, source, view, done);
            }));
  }

  /** Needs one coordinator of all keys. The write would wait for the attempt's own claims. */
  private void writeExclusively(Current attempt, ScratchView view, Completion<Done> done) {
    attempt.attempt.close();
    Transaction<HolderReply> work = locked -> HolderReply.of(view.apply(locked, false));
    keyspace.transactExclusively(
        work.by(client.origin(), null, client.turn()),
        Completions.of(
            HolderReply.required(done)::success, cause -> done.failure(new Final(cause))));
  }

  /** A failure that is the transaction's result, whatever its kind. */
  private static final class Final extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Final(Throwable cause) {
      super(null, cause, false, false);
    }
  }

  /** Keys without one coordinator need majorities at least, if only of one data centre. */
  private Level levelOf(List<UsedKey> used) {
    return all.haveOneCoordinator(Parts.keysOf(used))
        ? plan.level()
        : plan.level().orMajority(keyspace.replicas());
  }

  private boolean needsLeases(List<UsedKey> used, Level level) {
    return node.state().isLeased(level, node.state().replicas(used.get(0).key().slot()));
  }

  private boolean isLeased(Current attempt, List<UsedKey> used, Level level) {
    return needsLeases(used, level)
        && used.stream().allMatch(key -> attempt.inputs.isLeased(key.key()));
  }

  /** An attempt has failed: ends it, and lets another follow if that may succeed. */
  private void repeat(Throwable cause, Runnable again, Completion<?> done) {
    Current failed = current;
    if (failed == null) {
      done.failure(cause);
      return;
    }
    failed.inputs.versions().forEach(used -> known.add(used.key()));
    endAttempt();
    claims |= plan.asWriter();
    if (cause instanceof ConflictException conflict) {
      afterConflict(conflict, again, done);
    } else if (cause instanceof Final) {
      done.failure(Objects.requireNonNull(cause.getCause()));
    } else if (!(cause instanceof ClusterException failure)
        || cause instanceof UnknownOutcomeException
        || failure.kind() == ClusterException.Kind.OVERLOADED
        || failure.kind() == ClusterException.Kind.TOO_FEW_REPLICAS) {
      done.failure(cause);
    } else if (hasTime() && known.stream().allMatch(key -> maySucceedSoon(key.slot()))) {
      all.counts.repetitions.increment();
      node.timers().later(Parts.RETRY_MILLIS, again);
    } else {
      // also after a holder's timeout: nothing was changed
      done.failure(ClusterException.unavailable(String.valueOf(failure.getMessage())));
    }
  }

  private void afterConflict(ConflictException conflict, Runnable again, Completion<?> done) {
    all.counts.conflicts.increment();
    awaited = conflict.awaited();
    conflicts += awaited == null ? 1 : 0;
    claims |= conflicts >= CONFLICTS_BEFORE_A_READER_CLAIMS;
    if (conflicts == MAX_CONFLICTS || (!plan.isScript() && !hasTime())) {
      done.failure(plan.isScript() ? OpenTransaction.tooManyConflicts() : conflict);
    } else {
      all.counts.repetitions.increment();
      again.run();
    }
  }

  private boolean hasTime() {
    return node.hasTime(deadline());
  }

  private long deadline() {
    if (deadlineNanos == null) {
      deadlineNanos = node.deadline(known.size(), 0);
    }
    return deadlineNanos;
  }

  private boolean maySucceedSoon(int slot) {
    List<NodeId> replicas = node.state().replicas(slot);
    ClusterException refusal =
        plan.asWriter()
            ? node.availability().writers(slot, plan.level())
            : node.availability()
                .readers(plan.level(), node.state().replicasOfLevel(plan.level(), replicas));
    return refusal == null || node.waitPolicy().isWorthWaiting(refusal, replicas, deadline());
  }

  @Override
  public void close() {
    isClosed = true;
    endAttempt();
  }

  private void endAttempt() {
    Current attempt = current;
    current = null;
    if (attempt != null) {
      if (attempt.view != null) {
        attempt.view.close();
      }
      attempt.inputs.close();
      all.ended(attempt.attempt);
      attempt.attempt.close();
    }
  }
}
