package dev.rondo.server.command.scripting.runtime;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.request.scratch.GroupCommit;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.cluster.request.scratch.ScratchView;
import dev.rondo.server.command.CommandException;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.Stage;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One transaction with scripts, with all its attempts.
 *
 * <p>A script may run a {@link GroupCommit} in each attempt. The candidates are the scripts that
 * wait with the same first key; they are of other clients, because a client has only one script in
 * flight for a key. If the commit is not made, the followers return to the queue as if they had not
 * run. A follower that is slow, is killed or fails then runs alone. Scripts that only read, and
 * MULTI, always run alone.
 */
final class ScriptRun<T extends @Nullable Object>
    implements ScriptQueue.Task,
        OpenTransaction.Host,
        GroupCommit.Member,
        GroupCommit.Runner<ScriptRun<?>> {
  private static final Logger LOG = LoggerFactory.getLogger(ScriptRun.class);

  private static final long MAX_WAIT_MILLIS = 30_000;

  /** After this time a thread that waits lets others take over. */
  private static final long POLL_MILLIS = 25;

  /** No script joins a group after this time, because the earlier ones wait for their replies. */
  private static final long MAX_GROUP_NANOS = 100_000_000;

  /**
   * What a client asks for.
   *
   * @param isOneScript if not, it is a MULTI
   */
  record Request<T extends @Nullable Object>(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<T> work,
      boolean isOneScript) {}

  private final ScriptThreads scriptThreads;
  private final OpenTransaction.Factory transactions;
  private final LongPredicate memory;
  private final Request<T> request;
  private final Set<Key> declared;
  private final Completion<T> done;
  private final Execution execution;

  /** The group that it leads in its present attempt. */
  private GroupCommit<ScriptRun<?>> group;

  /** When its work began in the present attempt. */
  private long workNanos;

  /** Null until it has an attempt of its own. From then on it may have locks. */
  private volatile @Nullable OpenTransaction open;

  /** Whether it neither follows nor leads other scripts. */
  private volatile boolean isAlone;

  /** On whose view it runs; itself unless it follows. */
  private ScriptRun<?> leader = this;

  /** Delivers the result of its last run. */
  private Runnable reply = () -> {};

  private boolean wasTooSlow;

  ScriptRun(
      ScriptThreads scriptThreads,
      OpenTransaction.Factory transactions,
      long maxLuaBytes,
      LongPredicate memory,
      AfterCommit afterCommit,
      Request<T> request,
      Completion<T> done) {
    this.scriptThreads = scriptThreads;
    this.transactions = transactions;
    this.memory = memory;
    this.request = request;
    this.declared = new LinkedHashSet<>(request.keys());
    this.done = done;
    this.group = groupOf(List.of());
    this.isAlone =
        !request.isOneScript() || declared.isEmpty() || request.work().kind().onlyReads();
    this.execution =
        new Execution(
            request.consistency(),
            used -> scriptThreads.mayUse(used, maxLuaBytes),
            () -> scriptThreads.checkIfSlow(leader),
            this::mustStop,
            afterCommit);
  }

  void start() {
    try {
      scriptThreads.execute(this);
    } catch (CommandException e) {
      done.failure(e);
    }
  }

  @Override
  public Collection<Key> keys() {
    return declared;
  }

  @Override
  public boolean isLocal() {
    Consistency levels = request.consistency();
    return levels.write().isLocal()
        && !(request.work().kind().onlyReads() && levels.read().spansRegions());
  }

  @Override
  public Execution execution() {
    return execution;
  }

  @Override
  public void refuse(RuntimeException why) {
    fail(why);
  }

  /** One attempt, on a script thread. */
  @Override
  public void run() {
    begin();
    try {
      attempt();
    } catch (RuntimeException | Error e) {
      group.failure(e);
    }
  }

  private void begin() {
    execution.begin(scriptThreads.nanoTime());
    scriptThreads.began(execution);
  }

  private OpenTransaction transaction() {
    OpenTransaction transaction = open;
    if (transaction == null) {
      transaction =
          transactions.open(
              request.keyspace(), request.keys(), execution.consistency(), request.work(), this);
      open = transaction;
    }
    return transaction;
  }

  private void attempt() {
    Consistency levels = execution.consistency();
    OpenTransaction transaction = transaction();
    group = groupOf(isAlone ? List.of() : candidates());
    done.enters(Stage.QUEUE);
    var _ = this.<Done>await(transaction::begin);
    done.enters(Stage.EXECUTION);
    ScratchView view = transaction.newView();
    workNanos = scriptThreads.nanoTime();
    try {
      keep(view.run(request.work()));
    } catch (RuntimeException failure) {
      if (levels.equals(execution.consistency())) {
        transaction.validate(unlessRepeated(() -> fail(failure)));
      } else {
        repeatAlone(List.of());
      }
      return;
    }
    Execution.Stop stop = execution.stopped();
    if (stop != null && !request.isOneScript() && (view.isChanged() || execution.awaitsCommit())) {
      throw stop.failure(); // the other commands' replies describe changes that are discarded
    } else if (stop != null) {
      succeed();
    } else if (group.runFollowers(view) || transaction.isDoomed()) {
      commit(transaction); // that of a doomed attempt only leads to the next one
    } else {
      repeatAlone(group.disband());
    }
  }

  private void keep(T result) {
    reply = () -> done.success(result);
  }

  /**
   * A group keeps its turn until it is committed: the next one would only conflict with it. But the
   * commit may wait for the lock of a script that waits for that turn.
   */
  private void commit(OpenTransaction transaction) {
    done.enters(request.keyspace().isLocal() ? Stage.DISK : Stage.REPLICAS);
    Completion<OpenTransaction.Outcome> committed = unlessRepeated(() -> group.success(Done.DONE));
    if (group.followers().isEmpty()) {
      transaction.commit(committed);
      return;
    }
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    transaction.commit(
        Completions.of(
            outcome -> {
              committed.success(outcome);
              ended.complete(true);
            },
            cause -> {
              committed.failure(cause);
              ended.complete(true);
            }));
    boolean _ = isDoneInTime(ended, this::holdsUpARetry);
  }

  private boolean holdsUpARetry() {
    return scriptThreads.waitingBehind(this, Integer.MAX_VALUE).stream()
        .anyMatch(task -> task instanceof ScriptRun<?> run && run.open != null);
  }

  private Completion<OpenTransaction.Outcome> unlessRepeated(Runnable whenEnded) {
    return Completions.of(
        outcome -> {
          if (outcome == OpenTransaction.Outcome.ENDED) {
            whenEnded.run();
          } else {
            repeat(group.disband());
          }
        },
        group::failure);
  }

  /** Returns to the head of the queue, in front of its former followers. */
  private void repeat(List<ScriptRun<?>> followers) {
    execution.applying(false);
    for (int i = followers.size() - 1; i >= 0; i--) {
      followers.get(i).returnToQueue();
    }
    scriptThreads.repeat(this);
  }

  /** Discards the view, which has the changes of followers. */
  private void repeatAlone(List<ScriptRun<?>> followers) {
    isAlone = true;
    close();
    repeat(followers);
  }

  @Override
  public void succeed() {
    end(() -> execution.done(reply));
  }

  @Override
  public void fail(Throwable cause) {
    execution.failed();
    end(() -> done.failure(cause));
  }

  /** The last step, whatever the outcome: other writes to the keys may continue. */
  private void end(Runnable answer) {
    scriptThreads.ended(execution);
    try {
      answer.run();
    } finally {
      close();
    }
  }

  private void close() {
    OpenTransaction transaction = open;
    open = null;
    if (transaction != null) {
      transaction.close();
    }
  }

  // As the leader of a group.

  private GroupCommit<ScriptRun<?>> groupOf(List<ScriptRun<?>> candidates) {
    return new GroupCommit<>(this, this, candidates);
  }

  private List<ScriptRun<?>> candidates() {
    List<ScriptRun<?>> candidates = new ArrayList<>();
    for (ScriptQueue.Task task : scriptThreads.waitingBehind(this, GroupCommit.MAX_MEMBERS)) {
      if (task instanceof ScriptRun<?> run && run.mayFollow(this)) {
        candidates.add(run);
      }
    }
    return candidates;
  }

  @Override
  public boolean claim(ScriptRun<?> candidate) {
    return scriptThreads.nanoTime() - workNanos <= MAX_GROUP_NANOS
        && scriptThreads.withdraw(candidate, () -> candidate.mayFollow(this));
  }

  @Override
  public boolean follow(ScriptRun<?> follower, Transaction.View view) {
    return follower.runBehind(this, view);
  }

  @Override
  public void runAlone(ScriptRun<?> self, List<ScriptRun<?>> followers) {
    followers.forEach(follower -> follower.isAlone = true);
    repeatAlone(followers);
  }

  // As a follower in a group.

  /** Whether one commit is right for both. */
  private boolean mayFollow(ScriptRun<?> other) {
    return !isAlone
        && open == null
        && request.keys().getFirst().equals(other.request.keys().getFirst())
        && request.keyspace().equals(other.request.keyspace())
        && request.consistency().equals(other.request.consistency())
        && request.work().origin() == other.request.work().origin();
  }

  /**
   * Runs on the view of another script, on that one's thread.
   *
   * @return false if it has not reached its end. It then runs alone next time
   */
  private boolean runBehind(ScriptRun<?> other, Transaction.View view) {
    leader = other;
    begin();
    try {
      scriptThreads.runHere(execution, () -> keep(request.work().run(view)));
      isAlone = wasTooSlow || execution.stopped() != null || other.transaction().isDoomed();
    } catch (RuntimeException | Error failure) {
      LOG.debug("a script failed in a group, and will run alone", failure);
      isAlone = true;
    }
    return !isAlone;
  }

  @Override
  public Fence fence() {
    return request.work().fence();
  }

  /** A slow follower would hold up the replies of those before it. */
  private boolean mustStop() {
    boolean isTooSlow = leader != this && scriptThreads.isSlow(execution);
    wasTooSlow |= isTooSlow;
    return isTooSlow || leader.transaction().isDoomed();
  }

  /** Queues this run again after its attempt as a follower was discarded. */
  private void returnToQueue() {
    leader = this;
    scriptThreads.ended(execution);
    execution.reset();
    scriptThreads.repeat(this);
  }

  // As the host of its transaction.

  @Override
  public boolean reserve(long bytes) {
    return memory.test(bytes);
  }

  @Override
  public void committing() {
    List<ScriptRun<?>> followers = group.followers();
    try {
      execution.applying(true);
      followers.forEach(follower -> follower.execution.applying(true));
    } catch (CommandException cancelled) {
      throw followers.isEmpty() ? cancelled : new GroupCommit.SplitException(cancelled);
    }
  }

  @Override
  public Fence fence(Fence own) {
    return group.fence();
  }

  /** Waits for an operation on the keyspace, which only script threads may do. */
  @Override
  public <A> A await(Consumer<Completion<A>> operation) {
    CompletableFuture<A> future = new CompletableFuture<>();
    operation.accept(
        Completions.of(
            value -> future.complete(value), cause -> future.completeExceptionally(cause)));
    if (!isDoneInTime(future, () -> false)) {
      throw Thread.currentThread().isInterrupted()
          ? Execution.Stop.CLOSING.failure()
          : CommandException.limit("TIMEOUT a script waited too long for its keys");
    }
    try {
      return future.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    }
  }

  private boolean isDoneInTime(CompletableFuture<?> future, BooleanSupplier givesUp) {
    for (long waited = 0; waited < MAX_WAIT_MILLIS; waited += POLL_MILLIS) {
      try {
        future.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        return true;
      } catch (ExecutionException failed) {
        return true;
      } catch (TimeoutException _) {
        if (givesUp.getAsBoolean()) {
          return false;
        }
        scriptThreads.checkIfSlow(this);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return false;
  }
}
