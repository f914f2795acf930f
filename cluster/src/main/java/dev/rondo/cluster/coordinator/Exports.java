package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.replication.WriteRecord;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;

/** Takes the records of a scope's writes to the leaseholders of regions. */
public interface Exports {
  /** For a scope that has all replicas and all leases. */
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

  Need needOf(Level level);

  /** Sends a record that this node has committed. Its rows have one slot. */
  void send(WriteRecord record, long deadlineNanos, Completion<Done> done);
}
