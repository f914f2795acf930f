package dev.rondo.cluster.data.keyspace;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;

/**
 * Receives the events of this node's own writes: after a write was applied, and before its client
 * gets the reply. Merges from other nodes cause no events. The methods are called on any thread,
 * without key locks; they must return quickly.
 */
public interface KeyEventListener {
  /** A listener that ignores everything. */
  KeyEventListener NONE =
      new KeyEventListener() {
        @Override
        public boolean isListening() {
          return false;
        }

        @Override
        public void happened(Key key, KeyEvent event) {}

        @Override
        public void expired(Key key, Entry ended) {}
      };

  /** Whether events are wanted; asked before each write. */
  boolean isListening();

  /** A key was changed. The events of a transaction come in their order. */
  void happened(Key key, KeyEvent event);

  /** A write has removed expired fields of a hash; called even if no events are wanted. */
  default void fieldsExpired(int count) {}

  /**
   * A key has expired and was removed, by a write or by the sweeper.
   *
   * @param ended the expired entry; may be unloaded. It is a tombstone if another replica has
   *     removed a version that this one never had
   */
  void expired(Key key, Entry ended);
}
