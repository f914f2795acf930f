package dev.rondo.cluster.replica;

import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction;

/** Is asked before a transaction begins or uses something, and may throw to refuse that. */
public interface ChangeGuard {
  /** One that allows everything. */
  ChangeGuard NONE = new ChangeGuard() {};

  /** The transaction has locked its rows, and is about to begin. */
  default void beforeWork(StoreTransaction.Rows rows) {}

  /** A key is about to be read or changed. */
  default void beforeUse(Key key) {}

  /** A database is about to be emptied. */
  default void beforeFlush() {}
}
