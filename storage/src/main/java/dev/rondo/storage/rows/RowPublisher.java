package dev.rondo.storage.rows;

import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.commit.OpenBatch;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.memory.RowMemory;
import dev.rondo.storage.table.UnreadableRows;
import java.util.List;

/**
 * Makes changes visible. It appends them to the open batch first, so a reader that sees a change
 * and commits also commits the change. The caller holds the locks of the stripes.
 */
public final class RowPublisher {
  private final StripedLocks locks;
  private final OpenBatch open;
  private final RowMemory memory;
  private final PhysicalDatabases databases;
  private final UnreadableRows unreadable;

  public RowPublisher(
      StripedLocks locks,
      OpenBatch open,
      RowMemory memory,
      PhysicalDatabases databases,
      UnreadableRows unreadable) {
    this.unreadable = unreadable;
    this.locks = locks;
    this.open = open;
    this.memory = memory;
    this.databases = databases;
  }

  /** Makes the change of one row visible. */
  public void publish(RowChange change) {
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
  public void publish(int[] stripes, List<BatchOperation> operations) {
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
          removal.shown(memory.removeEverything());
          databases.removedEverything();
        }
      }
    } finally {
      locks.endChange(stripes);
    }
  }

  private void show(RowChange change) {
    memory.show(change);
    Body body = change.after().body();
    if (body == null || body.id() == Body.NO_ID) { // a touch does not repair a body
      unreadable.forget(change.key());
    }
  }
}
