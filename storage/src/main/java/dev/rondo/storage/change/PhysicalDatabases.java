package dev.rondo.storage.change;

import dev.rondo.storage.key.Key;

/** The present map of databases. */
public final class PhysicalDatabases {
  private volatile DatabaseMap current;
  private volatile long removals;

  public PhysicalDatabases(DatabaseMap map) {
    this.current = map;
  }

  public DatabaseMap current() {
    return current;
  }

  /** Changes the map; called with everything locked. */
  public void use(DatabaseMap map) {
    current = map;
  }

  /** Whether a physical database belongs to a logical one. */
  public boolean isInUse(int id) {
    return current.logical(id) >= 0;
  }

  /** Whether the rows of a physical database are needed: it is in use, or retained for an undo. */
  public boolean isKept(int id) {
    DatabaseMap map = current;
    return map.logical(id) >= 0 || map.retention().ids().get(id);
  }

  /** The key as it is on the disk. Constant while the caller holds the key's lock. */
  public Key physical(Key logical) {
    return logical.inDatabase(current.physical(logical.database()));
  }

  /** How often everything was removed at once. Changes only with everything locked. */
  public long removals() {
    return removals;
  }

  /** Records that everything was removed, so that ids of dropped databases may be in use again. */
  public void removedEverything() {
    long next = removals + 1;
    removals = next;
  }
}
