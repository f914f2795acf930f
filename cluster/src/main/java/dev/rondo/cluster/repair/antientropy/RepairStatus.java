package dev.rondo.cluster.repair.antientropy;

import java.util.List;

/**
 * The anti-entropy of one node, for the slots that it compares.
 *
 * @param urgent whether the pass runs as fast as the bandwidth allows, because it was requested or
 *     hints were dropped
 * @param inProgress whether a pass is in progress
 * @param slotsDone slots of this pass that were compared
 * @param slots slots of this pass
 * @param remainingMillis the estimated rest of the pass; 0 when none is in progress
 * @param passes complete passes since the start
 * @param lastPassMillis when the last one ended, since 1970; 0 for never
 * @param incomplete slots of the last pass, or of this one so far, that could not be compared with
 *     all replicas
 * @param differences keys of which a replica had another version, since the start
 * @param repaired how many of them are equal now
 * @param failures requests without a reply, since the start
 * @param bytes sent and received bytes since the start
 * @param purged tombstones purged from this node's disk since the start
 * @param ranges the state of each range of this pass or of the last
 */
public record RepairStatus(
    boolean urgent,
    boolean inProgress,
    int slotsDone,
    int slots,
    long remainingMillis,
    long passes,
    long lastPassMillis,
    int incomplete,
    long differences,
    long repaired,
    long failures,
    long bytes,
    long purged,
    List<Range> ranges) {
  /**
   * Neighbouring slots.
   *
   * @param last included
   * @param comparedMillis when they were last compared with all replicas, since 1970; 0 for never
   */
  public record Range(int first, int last, long comparedMillis) {}

  /** When the slots were compared whose last comparison is the oldest; 0 when some never were. */
  public long oldestMillis() {
    return ranges.stream().mapToLong(Range::comparedMillis).min().orElse(0);
  }
}
