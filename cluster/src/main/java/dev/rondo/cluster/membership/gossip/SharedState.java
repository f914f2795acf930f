package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.upgrade.ClusterVersion;
import java.util.concurrent.Executor;

/**
 * A value that all members share and that gossip spreads: the ring. All methods are called on any
 * thread. Only {@link #offer} may block.
 */
public interface SharedState {
  /**
   * One version of the value.
   *
   * @param epoch the higher one is newer; 0 when there is none yet
   * @param tieBreak decides between equal epochs; compared as an unsigned number
   * @param bytes at most {@link #MAX_BYTES}; must not be changed
   */
  @SuppressWarnings(
      "ArrayRecordComponent") // never compared; copying it with each packet is expensive
  record Value(long epoch, long tieBreak, byte[] bytes) {
    public Value {
      if (epoch < 0 || bytes.length > MAX_BYTES) {
        throw new IllegalArgumentException(
            "shared state of epoch " + epoch + " with " + bytes.length + " bytes");
      }
    }

    boolean isNewerThan(long otherEpoch, long otherTieBreak) {
      return epoch != otherEpoch
          ? epoch > otherEpoch
          : Long.compareUnsigned(tieBreak, otherTieBreak) > 0;
    }

    /** Values of one epoch may each have a part that the other lacks. */
    boolean mayAddTo(long otherEpoch, long otherTieBreak) {
      return epoch != otherEpoch ? epoch > otherEpoch : tieBreak != otherTieBreak;
    }

    boolean isOlderThan(long otherEpoch, long otherTieBreak) {
      return epoch != otherEpoch
          ? epoch < otherEpoch
          : Long.compareUnsigned(tieBreak, otherTieBreak) < 0;
    }
  }

  /** A packet with the value stays within 64 KB. */
  int MAX_BYTES = 64 * 1024 - 64;

  /** This node's version, read at one moment. */
  Value current();

  /** The {@link ClusterVersion}: nodes that speak a lower one are refused. */
  default int clusterVersion() {
    return ClusterVersion.PREVIOUS;
  }

  /** The version of another node; to be ignored unless it is valid and replaces this one. */
  void offer(Value value);

  /** Where an event loop has a value offered, because that saves it. Tasks may be dropped. */
  default Executor fileThread() {
    return Runnable::run;
  }
}
