package dev.rondo.cluster.replica;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.version.VectorClock;
import java.util.List;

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

  /**
   * Whether the node is known to have what a reader sees of a version. Making the latest event is
   * not enough, because a failed write of another node may have been merged with it elsewhere.
   *
   * @param replicas of the key
   */
  public boolean madeContents(Entry version, List<NodeId> replicas) {
    VectorClock clock = version.clock();
    for (int i = 0; i < clock.size(); i++) {
      long actor = clock.actor(i);
      boolean isOther = actor != own && actor != transacting() && clock.counter(i) > clock.floor();
      if (isOther && mayShow(version, actor, replicas)) {
        return false;
      }
    }
    return madeLatest(clock);
  }

  /**
   * Whether a version may show an actor's last write although a later event exists. A touch
   * replaces no contents, and new contents may leave the expiry. No holder supersedes a clone or a
   * {@linkplain #transacting transaction}.
   */
  private static boolean mayShow(Entry version, long actor, List<NodeId> replicas) {
    long time = version.clock().counterOf(actor);
    boolean isTouched = version.expiryHybridTime() == version.clock().latest();
    return (isTouched && time >= version.elements().latestHybridTime())
        || time == version.expiryHybridTime()
        || replicas.stream()
            .map(Actors::of)
            .anyMatch(node -> node.transacting() == actor || node.cloning() == actor);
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
