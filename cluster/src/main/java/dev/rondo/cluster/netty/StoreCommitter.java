package dev.rondo.cluster.netty;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.store.Store;

/** Makes changes durable before their replies are sent; in service {@code store::commit}. */
@FunctionalInterface
public interface StoreCommitter {
  /**
   * As {@link Store#commit}: returns DONE, or PENDING and calls the listener later, on any thread.
   *
   * @throws StoreException when it failed: no reply may be sent
   */
  Store.Commit commit(Store.CommitListener whenCommitted);
}
