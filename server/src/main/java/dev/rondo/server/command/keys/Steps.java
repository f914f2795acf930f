package dev.rondo.server.command.keys;

import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.replica.NewCollection;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.server.command.Invocation;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** What commands need that build a large collection in steps, on a thread that may wait. */
final class Steps {
  private Steps() {}

  /**
   * The node's copies; null in a cluster, a transaction or a script, where a command is one step.
   */
  static @Nullable Replica replicaOf(Invocation call) {
    return call.keyspace() instanceof Replica replica && replica.isSingle() ? replica : null;
  }

  /** Adds elements to a collection, and fails when the node stops. */
  static BiConsumer<byte[], byte[]> adding(NewCollection collection) {
    return (key, value) -> {
      if (Thread.currentThread().isInterrupted()) {
        throw StoreException.closed();
      }
      collection.add(key, value);
    };
  }

  /** Runs a transaction and waits for its end, even when the node stops: it may attach a draft. */
  static <T> T transact(Invocation call, List<Key> keys, Transaction<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    call.transact(
        keys,
        work,
        new Completion<T>() {
          @Override
          public void success(T value) {
            result.complete(value);
          }

          @Override
          public void failure(Throwable cause) {
            result.completeExceptionally(cause);
          }
        });
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
