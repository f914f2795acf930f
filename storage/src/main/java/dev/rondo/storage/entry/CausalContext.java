package dev.rondo.storage.entry;

import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;

/**
 * What one side of a merge removes of the other side's elements: normally those that it has seen
 * and lacks. Only regions have exceptions; see {@link Conflict}.
 *
 * @param version the writes that the side has seen
 * @param spared writes whose elements it lacks without having removed them
 * @param voided writes whose elements are removed from both sides
 */
public record CausalContext(RowVersion version, VectorClock spared, VectorClock voided) {
  static CausalContext of(RowVersion version) {
    return new CausalContext(version, VectorClock.EMPTY, VectorClock.EMPTY);
  }

  /** Whether this side removes a value that only the other side has. */
  boolean removes(Dot dot, CausalContext other) {
    return version.includes(dot, other.version) && !spared.includes(dot);
  }

  boolean voids(Dot dot) {
    return voided.includes(dot);
  }
}
