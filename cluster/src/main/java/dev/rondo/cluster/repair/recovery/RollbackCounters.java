package dev.rondo.cluster.repair.recovery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.storage.store.Store;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rollback counters that this node has sent and received, and the file that keeps them. Each is
 * a number for one other member, which is sent only when it is on the disk. So a member that knows
 * a higher counter than the disk has seen a later state of the disk. Thread-safe.
 */
final class RollbackCounters {
  private static final Logger LOG = LoggerFactory.getLogger(RollbackCounters.class);

  private final StateFile file;
  private final Store store;

  @GuardedBy("this")
  private final ContactHistory history;

  /** The counters to send: those of the last save that has ended. */
  @GuardedBy("this")
  private Map<NodeId, Long> durable;

  @GuardedBy("this")
  private boolean isChanged;

  @GuardedBy("this")
  private boolean isSaving;

  @GuardedBy("this")
  private boolean hasFailed;

  /**
   * @param store has the threads that may wait for the disk
   */
  RollbackCounters(StateFile file, Store store) {
    this.file = file;
    this.store = store;
    this.history = load(file);
    this.durable = told();
  }

  private static ContactHistory load(StateFile file) {
    byte[] bytes = file.load();
    try {
      return bytes == null ? new ContactHistory() : ContactHistory.decode(bytes);
    } catch (IllegalArgumentException damaged) {
      LOG.warn(
          "the rollback counters cannot be decoded, so this node recovers: {}",
          damaged.getMessage());
      ContactHistory empty = new ContactHistory();
      empty.wentBack = true;
      return empty;
    }
  }

  @GuardedBy("this")
  private Map<NodeId, Long> told() {
    Map<NodeId, Long> told = new HashMap<>();
    history.rows.forEach((member, row) -> told.put(member, row.told));
    return told;
  }

  synchronized long toSend(NodeId member) {
    return durable.getOrDefault(member, 0L);
  }

  /** Notes a member's counter, and returns the highest one that it has ever sent. */
  synchronized long hear(NodeId member, long counter) {
    ContactHistory.Row row = history.of(member);
    isChanged |= counter > row.heard;
    row.heard = Math.max(row.heard, counter);
    return row.heard;
  }

  /** Whether a member knows a counter that this disk has never had. */
  synchronized boolean isUnknown(NodeId member, long counter) {
    return counter > history.of(member).told;
  }

  /** The next counter for a member will be higher than the one that it knows. */
  synchronized void raise(NodeId member, long known) {
    ContactHistory.Row row = history.of(member);
    isChanged |= known >= row.told;
    row.told = Math.max(row.told, known + 1);
  }

  /** Where the directory was last used; null if that is unknown. */
  synchronized @Nullable NodeAddress address() {
    return history.address;
  }

  synchronized void address(NodeAddress present) {
    isChanged |= !present.equals(history.address);
    history.address = present;
  }

  /** See {@link ContactHistory#wentBack}. */
  synchronized boolean wentBack() {
    return history.wentBack;
  }

  synchronized void wentBack(boolean value) {
    isChanged |= value != history.wentBack;
    history.wentBack = value;
  }

  /** See {@link ContactHistory.Row#isUnmerged}. */
  synchronized boolean hasUnmerged() {
    return history.rows.values().stream().anyMatch(row -> row.isUnmerged);
  }

  synchronized void clearUnmerged() {
    isChanged |= hasUnmerged();
    history.rows.values().forEach(row -> row.isUnmerged = false);
  }

  /** Begins to save the changes, unless there are none or a save is in progress. */
  boolean save(Collection<NodeId> members) {

    synchronized (this) {
      if (!isChanged || isSaving) {
        return false;
      }
      isChanged = false;
      isSaving = true;
      history.limitTo(members);
    }
    store.execute(this::write, Completions.of(this::saved, this::failed));
    return true;
  }

  /** Notes that the disk lacks writes, and waits until that is saved. */
  void saveWentBack() {
    wentBack(true);
    var _ = write();
  }

  /** Returns the counters that were written. */
  private Map<NodeId, Long> write() {
    synchronized (file) { // an older state must not overtake a newer one
      byte[] bytes;
      Map<NodeId, Long> saved;
      synchronized (this) {
        bytes = history.encode();
        saved = told();
      }
      file.save(bytes);
      return saved;
    }
  }

  private synchronized void saved(Map<NodeId, Long> told) {
    durable = told;
    isSaving = false;
    hasFailed = false;
  }

  private synchronized void failed(Throwable cause) {
    if (!hasFailed) {
      LOG.warn("the rollback counters cannot be saved, trying again", cause);
    }
    isChanged = true;
    isSaving = false;
    hasFailed = true;
  }
}
