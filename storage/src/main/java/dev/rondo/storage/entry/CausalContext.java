package dev.rondo.storage.entry;

import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.Reset;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;
import java.util.List;

/**
 * What one side of a merge removes of the other side's elements: normally those that it has seen
 * and lacks. Only regions have exceptions; see {@link Conflict}.
 *
 * @param version the writes that the side has seen
 * @param spared writes whose elements it lacks without having removed them
 * @param voided writes whose elements are removed from both sides
 * @param resets how much of the other side's counters it has reset
 */
public record CausalContext(
    RowVersion version, VectorClock spared, VectorClock voided, List<Reset> resets) {
  static CausalContext of(RowVersion version) {
    return new CausalContext(version, VectorClock.EMPTY, VectorClock.EMPTY, List.of());
  }

  /** Whether this side removes a value that only the other side has. */
  boolean removes(Dot dot, CausalContext other) {
    return version.includes(dot, other.version) && !spared.includes(dot);
  }

  /**
   * Whether this side has a higher ballot than a write that it has not seen, which so has failed.
   */
  boolean outbids(Dot dot, CausalContext other) {
    return removes(dot, other) && version.history().skips(dot);
  }

  boolean voids(Dot dot) {
    return voided.includes(dot);
  }
}
