package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.KeyEventListener;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Records the events of a transaction, and publishes them in their order when it has succeeded. */
public final class RecordedEvents implements KeyEventListener {
  private final List<Consumer<KeyEventListener>> events = new ArrayList<>();

  @Override
  public boolean isListening() {
    return true;
  }

  @Override
  public void happened(Key key, KeyEvent event) {
    events.add(listener -> listener.happened(key, event));
  }

  @Override
  public void expired(Key key, Entry ended) {
    events.add(listener -> listener.expired(key, ended));
  }

  /** Whether there was no event. */
  public boolean isEmpty() {
    return events.isEmpty();
  }

  /** Publishes all events. */
  public void publish(KeyEventListener listener) {
    events.forEach(event -> event.accept(listener));
  }
}
