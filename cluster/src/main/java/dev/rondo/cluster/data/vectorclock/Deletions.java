package dev.rondo.cluster.data.vectorclock;

/** What a deletion leaves behind. */
public enum Deletions {
  /** Nothing: row and vector clock are removed. Right if no other replica could restore the key. */
  PURGE,
  /** A tombstone, until every replica is known to have it. */
  KEEP_TOMBSTONE
}
