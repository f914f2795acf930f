package dev.rondo.cluster.network.netty;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.store.Store;

/** Makes changes durable before their replies are sent; in production {@code store::commit}. */
@FunctionalInterface
public interface StoreCommitter {
  /**
   * Commits as {@link Store#commit} does: returns DONE, or returns PENDING and calls the listener
   * later, on any thread.
   *
   * @throws StoreException when the commit failed: no reply may be sent
   */
  Store.Commit commit(Store.CommitListener whenCommitted);
}
