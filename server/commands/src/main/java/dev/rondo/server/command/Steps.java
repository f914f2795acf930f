package dev.rondo.server.command;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.NewCollection;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Helpers for commands that build a large collection in steps, on a thread that may block. */
public final class Steps {
  private Steps() {}

  /** Adds elements to a collection, and fails when the node stops. */
  public static BiConsumer<byte[], byte[]> adding(NewCollection collection) {
    return (key, value) -> {
      if (Thread.currentThread().isInterrupted()) {
        throw StoreException.closed();
      }
      collection.add(key, value);
    };
  }

  /** Runs a transaction and waits for its end. */
  public static <T> T transact(Invocation call, List<Key> keys, Transaction<T> work) {
    return await(call, done -> call.transact(keys, work, done));
  }

  /** Runs a read-only transaction and waits for its end. */
  public static <T> T read(Invocation call, List<Key> keys, Transaction<T> work) {
    return transact(call, keys, Transaction.of(Transaction.Kind.READS, work));
  }

  /** Runs a transaction that writes a large collection, and waits for its end. */
  public static <T> T write(Invocation call, List<Key> keys, Transaction<T> work) {
    return await(call, done -> call.transactInSteps(keys, work, done));
  }

  private static <T> T await(Invocation call, Consumer<Completion<T>> operation) {
    CompletableFuture<T> result = new CompletableFuture<>();
    operation.accept(Completions.of(result::complete, result::completeExceptionally));
    try {
      // A single node waits even during shutdown, because the transaction may attach a draft. In a
      // cluster the wait is interruptible, because replies from other nodes may never arrive during
      // shutdown.
      return call.largeValues().needsOtherNodes() ? result.get() : result.join();
    } catch (CompletionException | ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw StoreException.closed();
    }
  }
}
