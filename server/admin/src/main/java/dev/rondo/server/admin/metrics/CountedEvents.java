package dev.rondo.server.admin.metrics;

import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.KeyEventListener;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;

/** Counts the fields of hashes that expire, and passes all events on. */
public record CountedEvents(KeyEventListener next, ServerStatistics statistics)
    implements KeyEventListener {
  @Override
  public boolean isListening() {
    return next.isListening();
  }

  @Override
  public void happened(Key key, KeyEvent event) {
    next.happened(key, event);
  }

  @Override
  public void fieldsExpired(int count) {
    statistics.fieldsExpired(count);
  }

  @Override
  public void expired(Key key, Entry ended) {
    next.expired(key, ended);
  }
}
