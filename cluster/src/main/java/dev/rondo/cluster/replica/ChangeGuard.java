package dev.rondo.cluster.replica;

import dev.rondo.storage.key.Key;

/** Is asked before a transaction uses something, and may throw to refuse that. */
public interface ChangeGuard {
  /** One that allows everything. */
  ChangeGuard NONE = new ChangeGuard() {};

  /** A key is about to be read or changed. */
  default void beforeUse(Key key) {}

  /** A database is about to be emptied. */
  default void beforeFlush() {}
}
