package dev.rondo.server.command.transactions;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.EnclosingTransaction;
import dev.rondo.server.redis.syntax.InvalidValueException;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's view as a keyspace, so that a handler inside EXEC is the same as outside.
 * Everything completes at once, on the caller's thread.
 *
 * <p>As in Redis, an error such as WRONGTYPE concerns only its command. Any other failure is
 * Rondo's own, and aborts the transaction: no application expects it between two commands.
 */
public final class TransactionKeyspace implements Keyspace, EnclosingTransaction {
  private final Transaction.View view;
  private final int replicas;
  private final ObjLongConsumer<Runnable> afterCommit;
  private final ObjLongConsumer<Runnable> whenItCounts;
  private @Nullable RuntimeException abortCause;
  private long heldBytes;
  private long editBytes;
  private boolean hasFailed;
  private boolean hasReported;
  private @Nullable Supplier<IntConsumer> amendment;
  private Map<String, Integer> answers = Map.of();

  /**
   * @param replicas the number of replicas per key
   * @param afterCommit see {@link #afterCommit}
   * @param whenItCounts see {@link #whenItCounts}
   */
  public TransactionKeyspace(
      Transaction.View view,
      int replicas,
      ObjLongConsumer<Runnable> afterCommit,
      ObjLongConsumer<Runnable> whenItCounts) {
    this.view = view;
    this.replicas = replicas;
    this.afterCommit = afterCommit;
    this.whenItCounts = whenItCounts;
  }

  @Override
  public void commandFailed(Throwable cause) {
    hasFailed = true;
    boolean isAsInRedis =
        cause instanceof InvalidValueException
            || (cause instanceof CommandException error && !error.isLimit());
    if (!isAsInRedis && abortCause == null) {
      abortCause = cause instanceof RuntimeException e ? e : new IllegalStateException(cause);
    }
  }

  @Override
  public void edited(long bytes) {
    editBytes = bytes;
  }

  void heldBytes(long bytes) {
    heldBytes = bytes;
  }

  @Override
  public long heldBytes() {
    return heldBytes;
  }

  /** What the edits of the last command hold. */
  long editBytes() {
    return editBytes;
  }

  /** Whether a command has replied with an error. */
  boolean hasFailed() {
    return hasFailed;
  }

  public boolean isAborted() {
    return abortCause != null;
  }

  void hasReported(boolean reported) {
    hasReported = reported;
  }

  @Override
  public boolean hasReported() {
    return hasReported;
  }

  /** Throws the failure that has aborted the transaction, so that the work changes nothing. */
  public void throwIfAborted() {
    if (abortCause != null) {
      throw abortCause;
    }
  }

  @Override
  public void afterCommit(Runnable task, long bytes) {
    afterCommit.accept(task, bytes);
  }

  void amendment(Supplier<IntConsumer> ofCommand) {
    amendment = ofCommand;
  }

  @Override
  public @Nullable Supplier<IntConsumer> amendment() {
    return amendment;
  }

  @Override
  public int askOnce(String question, Consumer<Completion<Integer>> ask) {
    answers = answers.isEmpty() ? new HashMap<>() : answers;
    return answers.computeIfAbsent(question, _ -> view.await(ask).orElse(0));
  }

  @Override
  public void whenItCounts(Runnable task, long bytes) {
    whenItCounts.accept(task, bytes);
  }

  @Override
  public void read(
      Key key, boolean needsElements, Consistency consistency, Completion<@Nullable Entry> done) {
    complete(() -> needsElements ? view.read(key) : view.peek(key), done);
  }

  @Override
  public void estimate(Key key, Consistency consistency, Completion<@Nullable Entry> done) {
    complete(() -> view.estimate(key), done);
  }

  @Override
  public <T extends @Nullable Object> void update(
      Key key, Consistency consistency, Update<T> update, Completion<T> done) {
    complete(() -> view.update(key, update), done);
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    complete(() -> work.run(view), done);
  }

  @Override
  public <T extends @Nullable Object> void transactExclusively(
      Transaction<T> work, Completion<T> done) {
    complete(() -> work.run(view), done);
  }

  @Override
  public void scan(
      int database, long cursor, int maxKeys, Consistency consistency, Completion<ScanChunk> done) {
    complete(() -> view.scan(database, cursor, maxKeys), done);
  }

  @Override
  public long size(int database) {
    return view.size(database);
  }

  @Override
  public void happened(Key key, KeyEvent event) {
    view.happened(key, event);
  }

  @Override
  public int replicas() {
    return replicas;
  }

  private static <T extends @Nullable Object> void complete(
      Supplier<? extends T> operation, Completion<T> done) {
    T result;
    try {
      result = operation.get();
    } catch (RuntimeException e) {
      done.failure(e);
      return;
    }
    done.success(result);
  }
}
