package dev.rondo.cluster.ringchange;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.Store;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends rows to new replicas after a change of the ring without a plan: this node reads its rows
 * and keeps a hint for every new replica, which then receives the entry like any missed write. All
 * former replicas do so, because each may have writes that the others miss. It starts a moment
 * after the change, when all nodes write to the new replicas.
 *
 * <p>Such changes happen when a node was declared lost, or when separately founded clusters merge.
 * All other changes are plans. Thread-safe.
 */
public final class Transfer {
  private static final Logger LOG = LoggerFactory.getLogger(Transfer.class);
  private static final int PAGE_ROWS = 1000;
  private static final int RETRY_MILLIS = 1000;

  private final NodeId self;
  private final Store store;
  private final HintStore hints;
  private final Scheduler scheduler;
  private final int databases;
  private final int delayMillis;
  private final BooleanSupplier wentBack;

  /** Changes of the ring whose rows were not all read yet; guarded by this. */
  private final List<Step> pending = new ArrayList<>();

  private record Step(Ring before, Ring after) {}

  /**
   * @param wentBack whether this node's rows are so old that they must not be sent
   */
  public Transfer(
      NodeId self,
      Store store,
      HintStore hints,
      Scheduler scheduler,
      int databases,
      int delayMillis,
      BooleanSupplier wentBack) {
    this.wentBack = wentBack;
    this.self = self;
    this.store = store;
    this.hints = hints;
    this.scheduler = scheduler;
    this.databases = databases;
    this.delayMillis = delayMillis;
  }

  /** Whether rows are still to be read. */
  public synchronized boolean isUnderWay() {
    return !pending.isEmpty();
  }

  /** The ring has changed without a plan. */
  public void ringChanged(Ring before, Ring after) {
    if (!before.contains(self)) {
      return;
    }
    Step step = new Step(before, after);
    boolean first;
    synchronized (this) {
      first = pending.isEmpty();
      pending.add(step);
    }
    if (first) {
      begin();
    }
  }

  private void begin() {
    var unused = scheduler.schedule(delayMillis, () -> page(0, ScanPage.END));
  }

  private synchronized @Nullable Step current() {
    return pending.isEmpty() ? null : pending.get(0);
  }

  private void page(int database, long cursor) {
    Step step = current();
    if (step == null) {
      return;
    }
    if (wentBack.getAsBoolean()) {
      finished();
      return;
    }
    store.scan(
        database,
        cursor,
        PAGE_ROWS,
        Completions.of(
            page -> {
              page.rows().forEach(row -> transferRow(row, step));
              boolean ended = page.nextCursor() == ScanPage.END;
              if (!ended) {
                page(database, page.nextCursor());
              } else if (database + 1 < databases) {
                page(database + 1, ScanPage.END);
              } else {
                finished();
              }
            },
            cause -> {
              LOG.warn("rows to transfer cannot be read, trying again", cause);
              var unused = scheduler.schedule(RETRY_MILLIS, () -> page(database, cursor));
            }));
  }

  private void transferRow(ScanPage.Row row, Step step) {
    int slot = row.key().slot();
    List<NodeId> before = step.before().preferenceList(slot);
    List<NodeId> after = step.after().preferenceList(slot);
    if (before.equals(after)) {
      return;
    }
    Set<NodeId> fresh = new HashSet<>(after);
    before.forEach(fresh::remove);
    fresh.remove(self);
    for (NodeId node : fresh) {
      // a dropped hint is counted where it is dropped, and anti-entropy repairs the replica
      var unused = hints.add(node.actor(), row.key(), null);
    }
  }

  private void finished() {
    boolean more;
    synchronized (this) {
      pending.remove(0);
      more = !pending.isEmpty();
    }
    if (more) {
      begin();
    }
  }
}
