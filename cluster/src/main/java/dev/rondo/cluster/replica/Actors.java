package dev.rondo.cluster.replica;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.version.VectorClock;

/**
 * A node's names in vector clocks. A counter stands for all earlier writes of its actor, so writes
 * that may miss each other need different actors. Otherwise the later one would erase the earlier.
 *
 * @param own for writes to the node's own copy, under the lock of the row
 */
public record Actors(long own) {
  /** The names of a node. */
  public static Actors of(NodeId node) {
    return new Actors(node.actor());
  }

  /** Whether the node wrote the latest event of a version to its own copy, and so has it. */
  public boolean madeLatest(VectorClock version) {
    return version.latest() == Math.max(version.counterOf(own), version.counterOf(transacting()));
  }

  /** For clones of large collections, which are stored long after they got their version. */
  public long cloning() {
    return after(own);
  }

  /**
   * For transactions over several keys that are never repeated. A later holder does not {@linkplain
   * dev.rondo.cluster.keyspace.Authority#superseding supersede} their failed writes: it would
   * remove them from one key and not from another. The two names before it are in stored rows.
   */
  long transacting() {
    return after(after(after(cloning())));
  }

  /** Never 0, which names the floor of a clock. */
  private static long after(long actor) {
    return SplitMix.mix(actor) | 1;
  }
}
