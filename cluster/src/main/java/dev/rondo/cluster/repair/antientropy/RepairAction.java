package dev.rondo.cluster.repair.antientropy;

import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/** What to do when two replicas have different versions of a key. Pure. */
enum RepairAction {
  /** Nothing: the versions are equal, or the difference will resolve itself. */
  SAME,
  /** The other node has newer writes. */
  PULL,
  /** This node has newer writes. */
  PUSH,
  /** Each node has writes that the other misses. */
  BOTH,
  /** This node's row should have been purged: the other node has purged it. */
  DROP_MINE,
  /** The other node's row should have been purged: this node has purged it. */
  DROP_THEIRS,
  /** This node recovers, and its row was flushed or purged meanwhile: see {@link PullRule}. */
  DISCARD,
  /** This node recovers, and its row was flushed or purged, but the key was written again. */
  REPLACE;

  /**
   * The state of a slot on both nodes.
   *
   * @param mySettledUpTo see {@link dev.rondo.storage.store.MerkleStore#settledUpTo(int)}
   * @param theirSettledUpTo the same for the other node
   * @param nowMillis since 1970
   */
  record Sides(long mySettledUpTo, long theirSettledUpTo, long nowMillis) {}

  /**
   * Decides; at least one of the entries must exist.
   *
   * @param mine this node's entry; its contents do not matter
   * @param theirs the other node's entry
   */
  static RepairAction of(@Nullable Entry mine, @Nullable Entry theirs, Sides sides) {
    if (mine == null && theirs == null) {
      return SAME;
    } else if (mine == null) {
      return ofMissing(
          theirs, sides.mySettledUpTo, sides.theirSettledUpTo, sides.nowMillis, PULL, DROP_THEIRS);
    } else if (theirs == null) {
      return ofMissing(
          mine, sides.theirSettledUpTo, sides.mySettledUpTo, sides.nowMillis, PUSH, DROP_MINE);
    }
    return switch (mine.version().compare(theirs.version())) {
      case BEFORE -> PULL;
      case AFTER -> PUSH;
      case CONCURRENT -> BOTH;
      case EQUAL -> ofEqual(mine, theirs, sides.nowMillis);
    };
  }

  /**
   * Decides if one node has no row.
   *
   * @param there the entry of the other one
   * @param missingSideUpTo up to which event the slot is settled on the node without a row
   * @param thereUpTo the same on the node with the row
   */
  private static RepairAction ofMissing(
      @Nullable Entry there,
      long missingSideUpTo,
      long thereUpTo,
      long nowMillis,
      RepairAction copy,
      RepairAction drop) {
    if (there == null || there.version().latest() > missingSideUpTo) {
      return copy;
    }
    if (thereUpTo < missingSideUpTo) {
      // all replicas agreed without this row: the key was deleted, and purged
      return drop;
    }
    // both agreed, so a deletion would be visible: a live row was lost on the other side
    return there.isLive(nowMillis) || there.hasIntent() ? copy : SAME;
  }

  /** Expired rows become tombstones of the same version, on each node at its own time. */
  private static RepairAction ofEqual(Entry mine, Entry theirs, long nowMillis) {
    if (mine.isTombstone() == theirs.isTombstone()) {
      return SAME;
    }
    Entry fuller = mine.isTombstone() ? theirs : mine;
    if (!fuller.isLive(nowMillis) && !fuller.hasIntent()) {
      return SAME;
    }
    return mine.isTombstone() ? PULL : PUSH;
  }
}
