package dev.rondo.server.command.keys;

import dev.rondo.storage.key.Key;

/** When and how often keys were used, for OBJECT. Thread-safe. */
@FunctionalInterface
public interface KeyHistory {
  /** How long ago a key was last used, in milliseconds; negative if unknown. */
  long idleMillis(Key key);

  /**
   * How often a key is used: Redis's logarithmic counter, 0 to 255; negative while no LFU policy
   * holds for the key.
   */
  default int frequency(Key key) {
    return -1;
  }

  /**
   * Sets the history of a restored key.
   *
   * @param idleMillis its idle time; negative if not given
   * @param frequency see {@link #frequency}; negative if not given
   */
  default void restored(Key key, long idleMillis, int frequency) {}
}
