package dev.rondo.cluster.peer;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leases of slots, as a coordinator sees them. At most one node holds the lease of a slot. All
 * methods are cheap and may be called on any thread.
 */
public interface SlotLeases {
  /** After this time, a lease that was not renewed has certainly ended. */
  long LONGEST_MILLIS = 550;

  /** A node that never has a lease. */
  SlotLeases NONE =
      new SlotLeases() {
        @Override
        public @Nullable Lease held(int slot) {
          return null;
        }

        @Override
        public @Nullable Lease renewed(int slot, Lease earlier) {
          return null;
        }

        @Override
        public boolean areUsed(int slot) {
          return false;
        }

        @Override
        public boolean isComing(int slot) {
          return false;
        }

        @Override
        public boolean isOverdue(int slot) {
          return false;
        }

        @Override
        public boolean isSettled(int slot) {
          return false;
        }

        @Override
        public long heldSince() {
          return Long.MAX_VALUE;
        }

        @Override
        public void unsettle(int slot) {}

        @Override
        public void writtenWithoutLease(int slot) {}

        @Override
        public @Nullable NodeId holder(int slot) {
          return null;
        }

        @Override
        public @Nullable NodeId holderForReader(int slot, @Nullable Entry shown) {
          return null;
        }

        @Override
        public boolean isSuperseded(int slot, NodeId writer, long number) {
          return false;
        }
      };

  /**
   * A lease that this node holds.
   *
   * @param number a hybrid time; the next holder's number is higher than {@code lastTime}
   * @param lastTime the last hybrid time that its writes may have
   * @param term how many gaps this node's leases had before it; in a gap another node may have held
   *     the lease of any slot
   */
  record Lease(long number, long lastTime, long term) {}

  /** Brings what is known of the slots of some keys into the processor's cache. */
  default void prefetch(List<Key> keys) {}

  /** The lease of a slot, if this node holds it now; otherwise null. */
  @Nullable Lease held(int slot);

  /** As {@link #held}; null also if another node may have held it since an earlier lease. */
  @Nullable Lease renewed(int slot, Lease earlier);

  /**
   * Whether writes of a slot need a lease: all its replicas know leases, and a majority of them can
   * be reached.
   */
  boolean areUsed(int slot);

  /**
   * Whether this node will probably get the lease of a slot soon, so that a write should wait for
   * it. Also requests it.
   */
  boolean isComing(int slot);

  /** Whether this node has requested the lease of a slot for so long that writes do without it. */
  boolean isOverdue(int slot);

  /**
   * Whether this node's copy of a slot has had every acknowledged write since it holds the lease.
   */
  boolean isSettled(int slot);

  /**
   * A hybrid time since which no other node can have held a lease that this node holds; {@link
   * Long#MAX_VALUE} if this node never has one.
   */
  long heldSince();

  /** This node's copy of a slot is not certain to be the newest any more. */
  void unsettle(int slot);

  /** This node, as a replica, has carried out a client's write of a slot that had no lease. */
  void writtenWithoutLease(int slot);

  /** The node that holds the lease of a slot, as far as this node knows as one of its replicas. */
  @Nullable NodeId holder(int slot);

  /**
   * As {@link #holder}, after a copy of this node was read for a reader. If a lease has run out,
   * its holder does not rely on its own copy when it gets the lease again, unless it made the
   * contents that were shown.
   */
  @Nullable NodeId holderForReader(int slot, @Nullable Entry shown);

  /**
   * Whether this node has granted the lease of a slot to another node since the writer had it.
   *
   * @param number of the writer's lease
   */
  boolean isSuperseded(int slot, NodeId writer, long number);
}
