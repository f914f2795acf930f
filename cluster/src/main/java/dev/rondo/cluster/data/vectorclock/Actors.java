package dev.rondo.cluster.data.vectorclock;

import dev.rondo.storage.bytes.SplitMix;

/**
 * A node's names in vector clocks. A counter stands for all earlier writes of its actor, so writes
 * that may miss each other need different actors. Otherwise the later one would erase the earlier.
 *
 * @param own for weak writes to the node's own copy, under the lock of the row
 */
public record Actors(long own) {

  /** For clones of large collections, which are stored long after they got their version. */
  public long cloning() {
    return after(own);
  }

  /** Never 0, which names the floor of a clock. */
  private static long after(long actor) {
    return SplitMix.mix(actor) | 1;
  }
}
