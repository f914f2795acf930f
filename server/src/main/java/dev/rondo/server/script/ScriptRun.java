package dev.rondo.server.script;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.server.command.CommandException;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.StoreTransaction;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** One transaction with scripts, with all its attempts; see {@link ScriptTransactions}. */
final class ScriptRun<T extends @Nullable Object> implements ScriptQueue.Task {
  /**
   * An attempt that claims its keys can only conflict with writes of other nodes and with other
   * claims.
   */
  private static final int MAX_ATTEMPTS = 100;

  private static final long MAX_WAIT_SECONDS = 30;

  private final ScriptThreads scriptThreads;
  private final Replica versions;
  private final LongPredicate memory;
  private final Keyspace keyspace;
  private final Set<Key> declared;
  private final Consistency consistency;
  private final Transaction<T> work;
  private final boolean isOneScript;
  private final Completion<T> done;
  private final Execution execution;
  private int attempts;

  /** The keys of all attempts, from the second attempt on. */
  private Claims.@Nullable Claim claim;

  ScriptRun(
      ScriptThreads scriptThreads,
      Replica versions,
      long maxLuaBytes,
      LongPredicate memory,
      AfterCommit afterCommit,
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<T> work,
      boolean isOneScript,
      Completion<T> done) {
    this.scriptThreads = scriptThreads;
    this.versions = versions;
    this.memory = memory;
    this.keyspace = keyspace;
    this.declared = new LinkedHashSet<>(keys);
    this.consistency = consistency;
    this.work = work;
    this.isOneScript = isOneScript;
    this.done = done;
    this.execution =
        new Execution(
            used -> scriptThreads.mayUse(used, maxLuaBytes),
            () -> scriptThreads.checkIfSlow(this),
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
    attempts++;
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
      if (claim != null) {
        claim.close();
      }
    }
  }

  private void attempt() {
    claim(declared);
    ScratchView view = snapshot();
    T result;
    try {
      result = work.run(view);
    } catch (RuntimeException | Error e) {
      view.close();
      throw e;
    }
    Execution.Stop stop = execution.stopped();
    if (stop == null && !view.isSettled()) {
      apply(view, result);
      return;
    }
    view.close();
    if (stop != null && !isOneScript && view.isChanged()) {
      throw stop.failure(); // the other commands' replies describe changes that are discarded
    }
    succeed(result);
  }

  private void succeed(T result) {
    end(() -> execution.done(() -> done.success(result)));
  }

  private void fail(Throwable cause) {
    execution.failed();
    end(() -> done.failure(cause));
  }

  private void apply(ScratchView view, T result) {
    Transaction<Boolean> changes =
        locked -> {
          execution.applying(true);
          return view.apply(locked, claim != null);
        };
    Transaction<Boolean> apply =
        Transaction.of(Transaction.Kind.ISOLATED, changes)
            .by(work.origin(), null, work.turn())
            .under(claim);
    Completion<Boolean> applied =
        Completions.of(
            isApplied -> {
              view.close();
              if (isApplied) {
                succeed(result);
              } else {
                repeat(view.keys());
              }
            },
            cause -> {
              view.close();
              fail(cause);
            });
    if (view.isExclusive()) {
      keyspace.transactExclusively(apply, applied);
    } else {
      keyspace.transact(view.keys(), consistency, apply, applied);
    }
  }

  /** The keys have changed: claims them, and runs everything again. */
  private void repeat(Set<Key> used) {
    execution.applying(false);
    if (attempts == MAX_ATTEMPTS) {
      refuse(
          new CommandException(
              "BUSY the script's keys were changed during every attempt, nothing was done"));
      return;
    }
    if (claim == null) {
      claim = versions.claims().open();
    }
    claim(used);
    scriptThreads.repeat(this);
  }

  private void claim(Collection<Key> more) {
    if (claim != null) {
      claim.add(more);
    }
  }

  // Reading.

  private ScratchView snapshot() {
    record Snapshot(Map<Key, StoreTransaction.Held> entries, long nowMillis) {}
    Map<Key, StoreTransaction.Held> entries = new LinkedHashMap<>();
    Runnable discard =
        () -> {
          entries.values().forEach(StoreTransaction.Held::close);
          entries.clear();
        };
    Transaction<Snapshot> read =
        view -> {
          discard.run(); // it runs again if the lease has ended
          declared.forEach(key -> entries.put(key, view.hold(key)));
          return new Snapshot(entries, view.nowMillis());
        };
    Transaction.Kind kind =
        work.kind().onlyReads() ? Transaction.Kind.SNAPSHOT : Transaction.Kind.PREPARES;
    Snapshot snapshot =
        await(
            completion ->
                keyspace.transact(
                    declared,
                    consistency,
                    Transaction.of(kind, read),
                    Completions.of(
                        completion::success,
                        cause -> {
                          discard.run();
                          completion.failure(cause);
                        })));
    return new ScratchView(
        versions,
        new ScriptMemory(memory),
        new Outside(),
        snapshot.nowMillis(),
        snapshot.entries());
  }

  /** Reads further keys from the keyspace. */
  private final class Outside implements ScratchView.Source {
    @Override
    public StoreTransaction.Held read(Key key) {
      claim(List.of(key));
      return await(completion -> keyspace.hold(key, consistency, completion));
    }

    @Override
    public ScanPage scan(int database, long cursor, int maxKeys) {
      return await(completion -> keyspace.scan(database, cursor, maxKeys, completion));
    }

    @Override
    public long size(int database) {
      return keyspace.size(database);
    }

    @Override
    public long sizeWithExpiry(int database) {
      return keyspace.sizeWithExpiry(database);
    }
  }

  /** Waits for an operation on the keyspace, which only script threads may do. */
  private static <A> A await(Consumer<Completion<A>> operation) {
    CompletableFuture<A> future = new CompletableFuture<>();
    operation.accept(
        Completions.of(
            value -> future.complete(value), cause -> future.completeExceptionally(cause)));
    try {
      return future.get(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (TimeoutException e) {
      throw new CommandException("TIMEOUT a script waited too long for its keys");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException("ERR the server is shutting down");
    }
  }
}
