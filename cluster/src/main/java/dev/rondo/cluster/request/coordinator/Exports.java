package dev.rondo.cluster.request.coordinator;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Exports the records of a scope's writes to the leaseholders of regions. */
public interface Exports {
  /** Exports nothing; used by a scope that has all replicas and all leases. */
  Exports NONE =
      new Exports() {
        @Override
        public Need needOf(Level level) {
          return Need.NONE;
        }

        @Override
        public void send(WriteRecord record, long deadlineNanos, Completion<Done> done) {
          done.success(Done.DONE);
        }
      };

  /** Whether a write is exported, and whether its reply waits for that. */
  enum Need {
    NONE,
    IN_BACKGROUND,
    BEFORE_REPLY
  }

  /**
   * Tracks writes in flight to the replicas of all regions. A region's lag includes these writes
   * until all its replicas have them, or its leaseholder has imported them.
   */
  interface Watch {
    /** Begins another watch with the same start time. This watch must still be open. */
    Watch another();

    /** Exports a record to the regions of the replicas that have not confirmed it. */
    void missed(WriteRecord record, List<NodeId> replicas, Runnable done);

    void end();
  }

  Need needOf(Level level);

  /** Begins a watch; null unless this is the scope of a whole cluster with regions. */
  default @Nullable Watch watch() {
    return null;
  }

  /** Sends a record that this node has committed. Its rows have one slot. */
  void send(WriteRecord record, long deadlineNanos, Completion<Done> done);
}
