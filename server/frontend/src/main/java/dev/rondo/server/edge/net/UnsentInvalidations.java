package dev.rondo.server.edge.net;

import java.util.concurrent.CompletableFuture;

/**
 * The invalidations that are on their way to the sockets of this node's clients. The reply to a
 * write waits for them, because its client may at once ask another client to read from its cache.
 * Thread-safe.
 */
public final class UnsentInvalidations {
  private volatile CompletableFuture<Void> allSent = CompletableFuture.completedFuture(null);

  /** Adds an invalidation. Its connection must complete the result, also if it closes. */
  synchronized CompletableFuture<Void> add() {
    CompletableFuture<Void> sent = new CompletableFuture<>();
    allSent = allSent.isDone() ? sent : CompletableFuture.allOf(allSent, sent);
    return sent;
  }

  /** Completes when all invalidations that were added until now are sent. */
  CompletableFuture<Void> allSent() {
    return allSent;
  }
}
