package dev.rondo.storage;

/**
 * Whether a failed write may have been applied. The failure carries that from the place where it
 * arises, and only this fact decides whether a write that is not idempotent may run again.
 *
 * <p>The outcome is that of the operation which has failed. An operation of several steps replaces
 * a step's failure if its own outcome differs.
 */
public enum WriteOutcome {
  /** The write has changed nothing, and never will. */
  NOT_APPLIED,

  /** The write may have been applied, completely or in part. */
  UNKNOWN;

  /** A failure that states its outcome. */
  public interface Carrier {
    WriteOutcome outcome();
  }

  /** The outcome of any failure; UNKNOWN if it states none. */
  public static WriteOutcome of(Throwable failure) {
    return failure instanceof Carrier carrier ? carrier.outcome() : UNKNOWN;
  }
}
