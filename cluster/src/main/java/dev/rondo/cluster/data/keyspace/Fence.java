package dev.rondo.cluster.data.keyspace;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.List;

/**
 * Keeps a forwarded write from taking effect after its client got {@code TIMEOUT}. The fence is
 * open only while the sender is certain not to have reported that. Thread-safe.
 */
public interface Fence {
  /** The fence of a write whose client is connected to this node. It is always open. */
  Fence NONE =
      new Fence() {
        @Override
        public void check() {}

        @Override
        public void await(Completion<Done> done) {
          done.success(Done.DONE);
        }
      };

  /** The sender has given up. Nothing was done, and the work must not be retried. */
  final class ClosedException extends ClusterException {
    private static final long serialVersionUID = 1L;

    public ClosedException() {
      super(Kind.UNAVAILABLE, "the node that forwarded the command has given up");
    }
  }

  /**
   * Throws unless the fence is open.
   *
   * @throws LeaseEndedException while the sender is asked for more time; the write may retry
   * @throws ClosedException if the sender has given up
   */
  void check();

  /** Succeeds once the fence has been open at some moment after this call. */
  void await(Completion<Done> done);

  /** The fence of several commands that commit together. */
  static Fence allOf(List<Fence> fences) {
    List<Fence> all = fences.stream().filter(fence -> !fence.equals(NONE)).distinct().toList();
    if (all.size() <= 1) {
      return all.isEmpty() ? NONE : all.getFirst();
    }
    return new Fence() {
      @Override
      public void check() {
        all.forEach(Fence::check);
      }

      @Override
      public void await(Completion<Done> done) {
        AllOf.each(all, Fence::await, done);
      }
    };
  }
}
