package dev.rondo.server.command.scripting.runtime;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.cluster.request.scratch.ScratchMemory;
import dev.rondo.server.command.dispatch.TransactionRunner;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs transactions with scripts on the script threads. Each is an {@link OpenTransaction}.
 * Thread-safe.
 */
public final class ScriptTransactions implements TransactionRunner {
  private final ScriptThreads scriptThreads;
  private final OpenTransaction.Factory transactions;
  private final long maxLuaBytes;
  private final LongPredicate memory;
  private final Consumer<Runnable> whenArrived;

  /**
   * @param maxLuaBytes how much memory an interpreter may take
   * @param memory holds the changes and messages of all scripts: reserves bytes, or releases them
   *     if negative; returns false, and reserves nothing, if there is no room
   * @param whenArrived runs a task when the other nodes have the messages that were published
   */
  public ScriptTransactions(
      ScriptThreads scriptThreads,
      OpenTransaction.Factory transactions,
      long maxLuaBytes,
      LongPredicate memory,
      Consumer<Runnable> whenArrived) {
    this.whenArrived = whenArrived;
    this.scriptThreads = scriptThreads;
    this.transactions = transactions;
    this.maxLuaBytes = maxLuaBytes;
    this.memory = memory;
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<T> work,
      Completion<T> done) {
    start(keyspace, keys, consistency, work, false, done);
  }

  @Override
  public boolean afterCommit(Runnable task, long bytes) {
    ScriptThread thread = Objects.requireNonNull(scriptThreads.current());
    Objects.requireNonNull(thread.execution()).afterCommit(task, bytes);
    return true;
  }

  /** As {@link #transact}, for one script: if it is killed, its result says so. */
  public <T extends @Nullable Object> void run(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<T> script,
      Completion<T> done) {
    start(keyspace, keys, consistency, script, true, done);
  }

  private <T extends @Nullable Object> void start(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<T> work,
      boolean isOneScript,
      Completion<T> done) {
    new ScriptRun<>(
            scriptThreads,
            transactions,
            maxLuaBytes,
            memory,
            new AfterCommit(new ScratchMemory(memory), whenArrived),
            new ScriptRun.Request<>(keyspace, keys, consistency, work, isOneScript),
            done)
        .start();
  }
}
