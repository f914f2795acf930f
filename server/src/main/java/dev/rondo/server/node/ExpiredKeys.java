package dev.rondo.server.node;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.rocksdb.RocksExtras;

/** Passes the expired keys of the store to a listener that is set later. */
final class ExpiredKeys implements RocksExtras.ExpiryListener {
  private volatile RocksExtras.ExpiryListener listener = RocksExtras.NONE.expired();

  /** Sets the listener. */
  void listener(RocksExtras.ExpiryListener newListener) {
    listener = newListener;
  }

  @Override
  public void expired(Key key, Entry entry) {
    listener.expired(key, entry);
  }
}
