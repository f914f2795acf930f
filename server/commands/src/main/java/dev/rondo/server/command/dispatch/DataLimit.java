package dev.rondo.server.command.dispatch;

import dev.rondo.storage.key.Key;

/**
 * How commands check {@code maxmemory}, the limit of the stored data on disk and in memory.
 * Thread-safe.
 */
public interface DataLimit {
  /** The reply to a refused command. */
  String REFUSAL = "OOM command not allowed when used memory > 'maxmemory'.";

  /** No limit. */
  DataLimit NONE =
      new DataLimit() {
        @Override
        public boolean isSet() {
          return false;
        }

        @Override
        public boolean refuses(int database) {
          return false;
        }

        @Override
        public boolean holdsBack(int database) {
          return false;
        }

        @Override
        public boolean countsUses() {
          return false;
        }

        @Override
        public void used(Key key) {}
      };

  /** Whether there is any limit; must be cheap, because every command calls it. */
  boolean isSet();

  /**
   * Whether commands that add data to a database are refused now: it is above its limit, and
   * nothing can be evicted. If keys can be evicted, the call starts that and returns false.
   */
  boolean refuses(int database);

  /** Whether commands that add data to a database have to wait until more was evicted. */
  boolean holdsBack(int database);

  /** Whether {@link #used} has an effect; cheap. */
  boolean countsUses();

  /** Records an access to a key, for eviction. */
  void used(Key key);
}
