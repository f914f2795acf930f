package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.NotOneRecordException;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.data.replica.ExpiryDoubt;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.cluster.request.scratch.ScratchView;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.ClonedRanges;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An open transaction at its executor. It begins attempts until one has a result. */
final class ClusterTransaction implements OpenTransaction {
  /**
   * How long work may run before it is checked for a stale view. The check is repeated after
   * further reads.
   */
  private static final long CHECK_MILLIS = 20;

  private final Replica local;
  private final Timers timers;
  private final OpenAttempts attempts;
  private final Committer committer;
  private final Retries retries;
  private final Keyspace keyspace;
  private final TransactionSpec spec;
  private final Host host;
  private final TransactionClient client;
  private final KeyLocks.Age age;

  private volatile @Nullable Current current;

  /** False once an atomic record has met an obstacle that needs the two-phase commit. */
  private volatile boolean mayBeRecord = true;

  /**
   * Whether the transaction is closed. A host that has waited too long may close it while a step is
   * in progress.
   */
  private volatile boolean isClosed;

  /** The open attempt. */
  private static final class Current {
    final Attempt attempt;
    final Inputs inputs;
    @Nullable AttemptTime time;
    @Nullable ScratchView view;
    long checkNanos;
    int checkedMoments = 1;

    Current(Attempt attempt, Inputs inputs) {
      this.attempt = attempt;
      this.inputs = inputs;
    }
  }

  ClusterTransaction(
      Replica local,
      Timers timers,
      OpenAttempts attempts,
      Committer committer,
      Retries retries,
      Keyspace keyspace,
      TransactionSpec spec,
      Host host) {
    this.local = local;
    this.timers = timers;
    this.attempts = attempts;
    this.committer = committer;
    this.retries = retries;
    this.keyspace = keyspace;
    this.spec = spec;
    this.host = host;
    this.client = new TransactionClient(spec.work().origin(), spec.work().turn(), Fence.NONE);
    this.age = attempts.newAge(spec);
  }

  @Override
  public void begin(Completion<Done> done) {
    local.runByKeys(retries.known().size(), () -> beginAttempt(done));
  }

  private void beginAttempt(Completion<Done> done) {
    Attempt attempt = attempts.begin(spec, age, client);
    Inputs.Way way = new Inputs.Way(retries.locks(), spec.asWriter(), !spec.isScript());
    Current next = new Current(attempt, attempts.inputsOf(attempt, knownKeys(), way, host));
    current = next;
    if (isClosed) {
      endAttempt();
      return;
    }
    retries.beginReading();
    Completion<Done> read =
        Completions.of(
            _ -> hasRead(next, done),
            cause -> retry(ClusterException.beforeEffects(cause), () -> begin(done), done));
    next.inputs.fetch(
        retries.first(), Completions.then(read, _ -> next.inputs.fetch(retries.known(), read)));
  }

  private void hasRead(Current attempt, Completion<Done> done) {
    if (attempt.inputs.areLocked() && attempt.inputs.areLeased()) {
      retries.hasQueued();
    }
    if (spec.asWriter() && !spec.isScript() && !retries.hasTime()) {
      // the deadline has passed, so the client may already have got TIMEOUT
      done.failure(new ConflictException(null));
      return;
    }
    // a doubt begins before the time moves ahead, and ends after it has moved back
    ExpiryDoubt before = local.expiryDoubt();
    attempt.time = new AttemptTime(timers, local::nowMillis, retries.leadMillis());
    attempt.inputs.doubt(before.orWider(local.expiryDoubt()), attempt.time.millis());
    attempt.checkNanos = timers.deadlineIn(CHECK_MILLIS);
    done.success(Done.DONE);
  }

  /** How many keys an attempt reads before its work runs. */
  int knownKeys() {
    return retries.known().size();
  }

  /** The size of the loaded rows on which the work runs, in bytes. */
  long weightBytes() {
    return current().inputs.weightBytes();
  }

  private Current current() {
    return Objects.requireNonNull(current, "no attempt is open");
  }

  @Override
  public ScratchView newView() {
    Current attempt = current();
    if (attempt.view != null) {
      attempt.view.close();
    }
    if (spec.kind() == KeyLocks.Kind.CLONE) {
      local.observe(local.nextHybridTime() + ClonedRanges.RESERVED_DOTS);
    }
    ScratchView view =
        new ScratchView(
            local,
            local.writes().actors().cloning(),
            attempt.inputs,
            keyspace,
            new Consistency(spec.level(), spec.level()),
            host,
            knownKeys(),
            Objects.requireNonNull(attempt.time).millis());
    attempt.view = view;
    RetryGuard other = attempts.otherAttempt(spec.work(), spec.keys());
    if (other != null) {
      view.retries(other);
    }
    return view;
  }

  @Override
  public boolean isDoomed() {
    Current attempt = current();
    Inputs inputs = attempt.inputs;
    if (timers.nowNanos() - attempt.checkNanos >= 0
        && inputs.moments() > attempt.checkedMoments
        && !inputs.areLocked()) {
      attempt.checkedMoments = inputs.moments();
      attempt.checkNanos = timers.deadlineIn(CHECK_MILLIS * (1L + attempt.checkedMoments / 16));
      inputs.validate(
          inputs.versions(),
          false,
          Completions.orElseOn(
              ConflictException.class, Completions.always(() -> {}), inputs::stop));
    }
    return inputs.obstacle() != null;
  }

  @Override
  public void commit(Completion<Outcome> done) {
    end(true, done);
  }

  @Override
  public void validate(Completion<Outcome> done) {
    end(false, done);
  }

  private void end(boolean commits, Completion<Outcome> done) {
    Current attempt = current();
    ScratchView view = Objects.requireNonNull(attempt.view);
    Completion<Done> ended =
        Completions.of(
            _ -> {
              if (commits && !view.isExclusive()) {
                view.publish();
              }
              done.success(Outcome.ENDED);
            },
            cause -> retry(cause, () -> done.success(Outcome.RUN_AGAIN), done));
    RuntimeException obstacle = attempt.inputs.obstacle();
    if (obstacle != null) {
      ended.failure(ClusterException.beforeEffects(obstacle));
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
    AttemptTime time = Objects.requireNonNull(attempt.time);
    var result =
        new Committer.Result(
            spec,
            attempt.attempt,
            attempt.inputs,
            view,
            time,
            keyspace.replicas(),
            mayBeRecord && retries.leadMillis() == 0);
    if (commits && view.isExclusive()) {
      time.whenDue(() -> writeExclusively(attempt, view, ended));
    } else if (commits && view.isChanged()) {
      committer.commit(result, fence(), ended);
    } else {
      committer.validate(result, ended);
    }
  }

  private Fence fence() {
    return host.fence(spec.work().fence());
  }

  /**
   * Applies work that needs the whole keyspace, which requires one coordinator of all keys. The
   * attempt is closed first, because the write would wait for the attempt's own locks.
   */
  private void writeExclusively(Current attempt, ScratchView view, Completion<Done> done) {
    attempt.attempt.close();
    Transaction<LeaseholderReply> work = locked -> LeaseholderReply.of(view.apply(locked, false));
    keyspace.transactExclusively(
        work.withClient(client.origin(), null, client.turn()).withFence(fence()),
        Completions.of(
            LeaseholderReply.required(done)::success, cause -> done.failure(new Final(cause))));
  }

  /** Wraps a failure that must not be retried, whatever its kind. */
  private static final class Final extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Final(Throwable cause) {
      super(null, cause, false, false);
    }
  }

  /** Ends a failed attempt, and starts another if that may succeed. */
  private void retry(Throwable cause, Runnable again, Completion<?> done) {
    Current failed = current;
    if (failed == null) {
      done.failure(cause);
      return;
    }
    if (cause instanceof ConflictException && failed.time != null && failed.view != null) {
      retries.lead(failed.time.nextLeadMillis(failed.view.usedKeys()));
    }
    List<Key> read = UsedKey.keysOf(failed.inputs.versions());
    endAttempt();
    if (cause instanceof Final) {
      done.failure(Objects.requireNonNull(cause.getCause()));
    } else if (cause instanceof NotOneRecordException) {
      mayBeRecord = false;
      retries.after(new ConflictException(null), read, again, done);
    } else {
      retries.after(cause, read, again, done);
    }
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
      attempt.attempt.close();
    }
  }
}
