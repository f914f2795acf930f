package dev.rondo.server.script;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.scratch.OpenTransaction;
import dev.rondo.cluster.scratch.ScratchView;
import dev.rondo.server.command.CommandException;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** One transaction with scripts, with all its attempts; see {@link ScriptTransactions}. */
final class ScriptRun<T extends @Nullable Object>
    implements ScriptQueue.Task, OpenTransaction.Host {

  private static final long MAX_WAIT_MILLIS = 30_000;

  /** After this time a thread that waits lets others take over. */
  private static final long POLL_MILLIS = 25;

  private final ScriptThreads scriptThreads;
  private final LongPredicate memory;
  private final Set<Key> declared;
  private final Transaction<T> work;
  private final boolean isOneScript;
  private final Completion<T> done;
  private final Execution execution;
  private final OpenTransaction open;

  /**
   * @param opening opens its transaction
   */
  ScriptRun(
      ScriptThreads scriptThreads,
      Function<OpenTransaction.Host, OpenTransaction> opening,
      long maxLuaBytes,
      LongPredicate memory,
      AfterCommit afterCommit,
      List<Key> keys,
      Transaction<T> work,
      boolean isOneScript,
      Completion<T> done) {
    this.scriptThreads = scriptThreads;
    this.memory = memory;
    this.declared = new LinkedHashSet<>(keys);
    this.work = work;
    this.isOneScript = isOneScript;
    this.done = done;
    this.open = opening.apply(this);
    this.execution =
        new Execution(
            used -> scriptThreads.mayUse(used, maxLuaBytes),
            () -> scriptThreads.checkIfSlow(this),
            open::isDoomed,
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

    execution.begin(scriptThreads.nanoTime());
    scriptThreads.began(execution);
    try {
      attempt();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** The last step, whatever the outcome: other writes to the keys may continue. */
  private void end(Runnable answer) {
    scriptThreads.ended(execution);
    try {
      answer.run();
    } finally {
      open.close();
    }
  }

  private void attempt() {
    var unused = this.<Boolean>await(open::begin);
    ScratchView view = open.newView();
    T result;
    try {
      result = work.run(view);
    } catch (RuntimeException failure) {
      open.validate(unlessRepeated(() -> fail(failure)));
      return;
    }
    Execution.Stop stop = execution.stopped();
    if (stop == null) {
      open.commit(unlessRepeated(() -> succeed(result)));
    } else if (!isOneScript && view.isChanged()) {
      throw stop.failure(); // the other commands' replies describe changes that are discarded
    } else {
      succeed(result);
    }
  }

  private Completion<Boolean> unlessRepeated(Runnable reply) {
    return Completions.of(
        hasEnded -> {
          if (hasEnded) {
            reply.run();
          } else {
            execution.applying(false);
            scriptThreads.repeat(this);
          }
        },
        this::fail);
  }

  private void succeed(T result) {
    end(() -> execution.done(() -> done.success(result)));
  }

  private void fail(Throwable cause) {
    execution.failed();
    end(() -> done.failure(cause));
  }

  @Override
  public boolean reserve(long bytes) {
    return memory.test(bytes);
  }

  @Override
  public void committing() {
    execution.applying(true);
  }

  /** Waits for an operation on the keyspace, which only script threads may do. */
  @Override
  public <A> A await(Consumer<Completion<A>> operation) {
    CompletableFuture<A> future = new CompletableFuture<>();
    operation.accept(
        Completions.of(
            value -> future.complete(value), cause -> future.completeExceptionally(cause)));
    for (long waited = 0; waited < MAX_WAIT_MILLIS; waited += POLL_MILLIS) {
      try {
        return future.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (ExecutionException e) {
        throw e.getCause() instanceof RuntimeException cause
            ? cause
            : new IllegalStateException(e.getCause());
      } catch (TimeoutException e) {
        scriptThreads.checkIfSlow(this);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CommandException("ERR the server is shutting down");
      }
    }
    throw new CommandException("TIMEOUT a script waited too long for its keys");
  }
}
