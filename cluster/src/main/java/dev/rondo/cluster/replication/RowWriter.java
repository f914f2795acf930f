package dev.rondo.cluster.replication;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.Message;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import org.jspecify.annotations.Nullable;

/** Writes rows to the copies of other nodes and of this one. */
public interface RowWriter {
  /** The result of writing one copy; exactly one method is called, once. */
  interface Outcome {
    void written();

    void failed();

    /** Passes on whether the copy was written. */
    static Outcome of(Completion<Boolean> done) {
      return new Outcome() {
        @Override
        public void written() {
          done.success(true);
        }

        @Override
        public void failed() {
          done.failure(ClusterException.unavailable("a replica could not be brought up to date"));
        }
      };
    }

    /** The replica has granted the slot's lease to another node since: it did nothing. */
    default void superseded() {
      failed();
    }

    /**
     * The write was made without a lease, and a node has the lease of the slot.
     *
     * @param byHolder whether the replica that wrote it is that node
     */
    default void writtenBesideLease(boolean byHolder) {
      written();
    }
  }

  /**
   * Merges an entry into a copy.
   *
   * @param hintFor the replica for which the node keeps the write as a hint; null when it is a
   *     replica itself
   * @param lease as in {@link Message.Write}
   */
  void write(
      NodeId node,
      Key key,
      EncodedEntry entry,
      @Nullable NodeId hintFor,
      long lease,
      long deadlineNanos,
      Outcome outcome);

  /** Merges this node's present copy into that of another node. */
  void writeOwn(
      NodeId node,
      Key key,
      @Nullable NodeId hintFor,
      long lease,
      long deadlineNanos,
      Outcome outcome);
}
