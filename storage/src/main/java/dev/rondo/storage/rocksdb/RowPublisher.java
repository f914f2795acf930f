package dev.rondo.storage.rocksdb;

import java.util.List;

/**
 * Makes changes visible. It appends them to the open batch first, so a reader that sees a change
 * and commits also commits the change. The caller holds the locks of the stripes.
 */
final class RowPublisher {
  private final StripedLocks locks;
  private final OpenBatch open;
  private final ChangedRows changed;
  private final EntryCache cache;
  private final PhysicalDatabases databases;
  private final UnreadableRows unreadable;

  RowPublisher(
      StripedLocks locks,
      OpenBatch open,
      ChangedRows changed,
      EntryCache cache,
      PhysicalDatabases databases,
      UnreadableRows unreadable) {
    this.unreadable = unreadable;
    this.locks = locks;
    this.open = open;
    this.changed = changed;
    this.cache = cache;
    this.databases = databases;
  }

  /** Makes the change of one row visible. */
  void publish(RowChange change) {
    int stripe = StripedLocks.stripeOf(change.key());
    locks.beginChange(stripe);
    try {
      open.append(change);
      show(change);
    } finally {
      locks.endChange(stripe);
    }
  }

  /** Makes several changes visible at once: no reader sees only some of them. */
  void publish(int[] stripes, List<BatchOperation> operations) {
    if (operations.isEmpty()) {
      return;
    }
    locks.beginChange(stripes);
    try {
      open.append(operations);
      for (BatchOperation operation : operations) {
        if (operation instanceof RowChange change) {
          show(change);
        } else if (operation instanceof BatchOperation.MapDatabases mapped) {
          databases.use(mapped.map());
        } else if (operation instanceof BatchOperation.RemoveEverything removal) {
          removal.shown(changed.removeEverything());
          databases.removedEverything();
          cache.clear();
        }
      }
    } finally {
      locks.endChange(stripes);
    }
  }

  private void show(RowChange change) {
    changed.show(change);
    if (change.isFirst()) {
      cache.remove(change.key());
    }
    unreadable.forget(change.key());
  }
}
