package dev.rondo.cluster.replica;

import dev.rondo.storage.bytes.SplitMix;

/**
 * A node's names in vector clocks. A counter stands for all earlier writes of its actor, so writes
 * that may miss each other need different actors. Otherwise the later one would erase the earlier.
 *
 * @param own for writes to the node's own copy, under the lock of the row
 */
public record Actors(long own) {
  /** For copies of large collections, which are stored long after they got their version. */
  public long copying() {
    return after(own);
  }

  /** For changes of entries that were read from other replicas; they run one after another. */
  public long editing() {
    return after(copying());
  }

  /** For other writes over several slots. They replace an entry, so they may miss each other. */
  public long replacing() {
    return after(editing());
  }

  /** Never 0, which names the floor of a clock. */
  private static long after(long actor) {
    return SplitMix.mix(actor) | 1;
  }
}
