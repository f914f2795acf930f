package dev.rondo.cluster.data.replica;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import org.jspecify.annotations.Nullable;

/**
 * Is notified of every change of this node's copies, by its own writes and by merges from other
 * nodes. The methods are called on any thread, after the change was applied and before its client
 * gets the reply, without key locks. They must return quickly.
 */
public interface PutListener {
  /** A listener that ignores everything. */
  PutListener NONE = () -> false;

  /** Notifies several listeners, in this order. */
  static PutListener all(PutListener... listeners) {
    return new PutListeners(listeners.clone());
  }

  /**
   * Whether changes are wanted. Asked for each change once it is visible. So a listener that is
   * enabled, and then reads a key, either sees a change or is notified of it.
   */
  boolean isListening();

  /**
   * Whether one particular change is wanted; by default {@link #isListening}. The entry is null if
   * the change leaves no row.
   */
  default boolean wants(Key key, @Nullable Entry written) {
    return isListening();
  }

  /**
   * The contents of a key have changed.
   *
   * @param entry the new entry; may be a tombstone or expired
   */
  default void put(Key key, Entry entry) {}

  /** A key was deleted without a tombstone. */
  default void removed(Key key) {}

  /** Calls {@link #put}, or {@link #removed} if there is no entry. */
  default void written(Key key, @Nullable Entry entry) {
    if (entry == null) {
      removed(key);
    } else {
      put(key, entry);
    }
  }

  /** Databases were emptied; all their keys are absent. */
  default void flushed() {}

  /** Two databases were exchanged; any of their keys may have changed. */
  default void swapped() {}

  /**
   * A key has changed or was deleted; called in addition to {@link #put} and {@link #removed}.
   *
   * @param origin the client that changed it, as in {@link
   *     dev.rondo.cluster.data.keyspace.Update#origin}; 0 when it is not known
   */
  default void changed(Key key, long origin) {}

  /**
   * Reports a change like {@link #changed(Key, long)}, with the new entry; null if no row is left.
   */
  default void changed(Key key, long origin, @Nullable Entry entry) {
    changed(key, origin);
  }
}
