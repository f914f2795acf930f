package dev.rondo.server.keyspace.expiry;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;

/** Passes the expired keys of the store to a listener that is set later. */
public final class ExpiredKeys implements ExpiryRules.ExpiryListener {
  private volatile ExpiryRules.ExpiryListener listener = ExpiryRules.NONE.expired();

  /** Sets the listener. */
  public void listener(ExpiryRules.ExpiryListener newListener) {
    listener = newListener;
  }

  @Override
  public void removed(Key key, Entry entry) {
    listener.removed(key, entry);
  }

  @Override
  public void expired(Key key, Entry entry) {
    listener.expired(key, entry);
  }

  @Override
  public void needsWrite(Key key) {
    listener.needsWrite(key);
  }

  @Override
  public boolean wantsAllExpiredFields() {
    return listener.wantsAllExpiredFields();
  }
}
