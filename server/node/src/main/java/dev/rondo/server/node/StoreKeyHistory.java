package dev.rondo.server.node;

import dev.rondo.server.command.keys.KeyHistory;
import dev.rondo.server.keyspace.eviction.MaxMemory;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;

/** A key's access history, from the store and the eviction counters. */
record StoreKeyHistory(Store store, MaxMemory maxMemory) implements KeyHistory {
  @Override
  public long idleMillis(Key key) {
    return store.idleMillis(key);
  }

  @Override
  public int frequency(Key key) {
    return maxMemory.frequency(key);
  }

  @Override
  public void restored(Key key, long idleMillis, int frequency) {
    if (idleMillis >= 0) {
      store.setIdleMillis(key, idleMillis);
    }
    if (frequency >= 0) {
      maxMemory.restored(key, frequency);
    }
  }
}
