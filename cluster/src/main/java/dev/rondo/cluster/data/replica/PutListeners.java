package dev.rondo.cluster.data.replica;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import org.jspecify.annotations.Nullable;

/** Several listeners as one. Its methods are loops, because each write calls them. */
final class PutListeners implements PutListener {
  private final PutListener[] all;

  PutListeners(PutListener[] all) {
    this.all = all;
  }

  @Override
  public boolean isListening() {
    for (PutListener each : all) {
      if (each.isListening()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean wants(Key key, @Nullable Entry written) {
    for (PutListener each : all) {
      if (each.wants(key, written)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void put(Key key, Entry entry) {
    for (PutListener each : all) {
      each.put(key, entry);
    }
  }

  @Override
  public void removed(Key key) {
    for (PutListener each : all) {
      each.removed(key);
    }
  }

  @Override
  public void flushed() {
    for (PutListener each : all) {
      each.flushed();
    }
  }

  @Override
  public void swapped() {
    for (PutListener each : all) {
      each.swapped();
    }
  }

  @Override
  public void changed(Key key, long origin) {
    for (PutListener each : all) {
      each.changed(key, origin);
    }
  }

  @Override
  public void changed(Key key, long origin, @Nullable Entry entry) {
    for (PutListener each : all) {
      each.changed(key, origin, entry);
    }
  }
}
