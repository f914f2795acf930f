package dev.rondo.cluster.data.undo;

/**
 * What an undo restores: a flush, and the later flushes of the same databases.
 *
 * @param since the hybrid time of that flush
 * @param until the time of the latest flush of these databases. A further one ends the undo
 * @param databases a bit for each, the lowest for database 0
 * @param isForced whether to restore even what may have been deleted
 */
public record UndoScope(long since, long until, long databases, boolean isForced) {
  boolean has(int database) {
    return database < Long.SIZE && (databases >>> database & 1) != 0;
  }
}
