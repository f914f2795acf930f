package dev.rondo.server.tools.migration;

/**
 * The progress of a migration.
 *
 * @param phase what is done now
 * @param done the work that this phase has done, in its own unit
 * @param total all of its work, about
 * @param copied keys that were written to the target, repeatedly changed ones each time
 * @param bytes that were read from the source
 * @param waiting changed keys that are not copied yet
 * @param stallReason why the migration is stalled; empty if it is not
 */
public record Progress(
    Phase phase, long done, long total, long copied, long bytes, long waiting, String stallReason) {
  /** What a migration does, in this order. */
  public enum Phase {
    /** Keys are copied for the first time. */
    COPYING,
    /** All keys are compared, and copied if they differ. */
    COMPARING,
    /** Everything is copied; changes are copied as they happen. */
    FOLLOWING,
    /** Nothing is left to do. */
    ENDED
  }

  /** Combines the progress of two tasks. */
  Progress and(Progress other) {
    return new Progress(
        phase.compareTo(other.phase) < 0 ? phase : other.phase,
        done + other.done,
        total + other.total,
        copied + other.copied,
        bytes + other.bytes,
        waiting + other.waiting,
        stallReason.isEmpty() ? other.stallReason : stallReason);
  }
}
