package dev.rondo.server.command.keys;

import dev.rondo.storage.key.Key;

/** When and how often keys were used, for OBJECT. Safe on any thread. */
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
   * A key came from another server, which knew more of it.
   *
   * @param idleMillis for how long it was not used; negative when that was not said
   * @param frequency see {@link #frequency}; negative when that was not said
   */
  default void restored(Key key, long idleMillis, int frequency) {}
}
