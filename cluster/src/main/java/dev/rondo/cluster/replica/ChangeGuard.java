package dev.rondo.cluster.replica;

import dev.rondo.storage.key.Key;

/** Is asked before a transaction changes something, and may throw to refuse that. */
public interface ChangeGuard {
  /** One that allows everything. */
  ChangeGuard NONE =
      new ChangeGuard() {
        @Override
        public void beforeChange(Key key) {}

        @Override
        public void beforeFlush() {}
      };

  /** A key is about to change. */
  void beforeChange(Key key);

  /** A database is about to be emptied. */
  void beforeFlush();
}
