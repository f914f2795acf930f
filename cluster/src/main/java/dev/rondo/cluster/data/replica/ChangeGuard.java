package dev.rondo.cluster.data.replica;

import dev.rondo.storage.key.Key;

/**
 * A hook that runs before a transaction uses a key or flushes a database, and may throw to refuse
 * that.
 */
public interface ChangeGuard {
  /** A guard that allows everything. */
  ChangeGuard NONE = new ChangeGuard() {};

  /** A key is about to be read or changed. */
  default void beforeUse(Key key) {}

  /** A database is about to be emptied. */
  default void beforeFlush() {}
}
