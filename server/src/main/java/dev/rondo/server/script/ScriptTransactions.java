package dev.rondo.server.script;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.server.command.dispatch.TransactionRunner;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs transactions with scripts on the script threads. Thread-safe.
 *
 * <p>An attempt reads the keys, changes a copy, and applies the changes if the keys are still the
 * same. Otherwise the next attempt {@linkplain dev.rondo.cluster.keyspace.Claims claims} the keys:
 * other writes to them wait until it has ended.
 */
public final class ScriptTransactions implements TransactionRunner {
  private final ScriptThreads scriptThreads;
  private final Replica versions;
  private final long maxLuaBytes;
  private final LongPredicate memory;
  private final Consumer<Runnable> whenArrived;

  /**
   * @param versions gives entries their versions
   * @param maxLuaBytes how much memory an interpreter may take
   * @param memory holds the changes and messages of all scripts: reserves bytes, or releases them
   *     if negative; returns false, and reserves nothing, if there is no room
   * @param whenArrived runs a task when the other nodes have the messages that were published
   */
  public ScriptTransactions(
      ScriptThreads scriptThreads,
      Replica versions,
      long maxLuaBytes,
      LongPredicate memory,
      Consumer<Runnable> whenArrived) {
    this.whenArrived = whenArrived;
    this.scriptThreads = scriptThreads;
    this.versions = versions;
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
            versions,
            maxLuaBytes,
            memory,
            new AfterCommit(new ScriptMemory(memory), whenArrived),
            keyspace,
            keys,
            consistency,
            work,
            isOneScript,
            done)
        .start();
  }
}
