package dev.rondo.server.node;

import dev.rondo.server.command.durability.LogSync;
import dev.rondo.storage.store.Store;

/** The store's log as WAITAOF sees it. */
record StoreLog(Store store) implements LogSync {
  @Override
  public boolean isSynced() {
    return store.isSynced();
  }

  @Override
  public void whenSynced(Runnable task) {
    store.whenSynced(task);
  }
}
