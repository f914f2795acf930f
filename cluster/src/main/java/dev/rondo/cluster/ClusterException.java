package dev.rondo.cluster;

import dev.rondo.storage.WriteOutcome;

/**
 * Why a request failed; {@link #outcome} says whether it may have had an effect. It has no stack
 * trace, because each write that waits for a lease makes one every few milliseconds.
 */
public class ClusterException extends RuntimeException implements WriteOutcome.Carrier {
  private static final long serialVersionUID = 1L;

  /** The kinds of failure. */
  public enum Kind {
    /**
     * The level needs more replicas than a key has: nothing was done, and retrying does not help.
     */
    TOO_FEW_REPLICAS,
    /** Too few replicas can be reached: nothing was done. */
    UNAVAILABLE,
    /** Too many requests wait for other nodes: nothing was done. */
    OVERLOADED,
    /** Too few replicas answered in time: a write may have been applied. */
    TIMEOUT
  }

  private final Kind kind;

  public ClusterException(Kind kind, String message) {
    super(message, null, false, false);
    this.kind = kind;
  }

  /** The kind of this failure. */
  public Kind kind() {
    return kind;
  }

  @Override
  public final WriteOutcome outcome() {
    return switch (kind) {
      case TOO_FEW_REPLICAS, UNAVAILABLE, OVERLOADED -> WriteOutcome.NOT_APPLIED;
      case TIMEOUT -> WriteOutcome.UNKNOWN;
    };
  }

  /** A failure of kind {@link Kind#UNAVAILABLE}. */
  public static ClusterException unavailable(String message) {
    return new ClusterException(Kind.UNAVAILABLE, message);
  }

  /** The reply would depend on a write that a failure could still undo. */
  public static ClusterException unconfirmed() {
    return unavailable("a write of the key has not reached a majority");
  }

  /** A failure of kind {@link Kind#OVERLOADED}. */
  public static ClusterException overloaded(String message) {
    return new ClusterException(Kind.OVERLOADED, message);
  }

  /** A failure of kind {@link Kind#TIMEOUT}. */
  public static ClusterException timeout(String message) {
    return new ClusterException(Kind.TIMEOUT, message);
  }

  /** The failure of a write that may have been applied, whatever the outcome of its last step. */
  public static ClusterException unknownOutcome(String what, Throwable step) {
    return timeout(what + ": " + step.getMessage());
  }

  /**
   * Returns the failure of a write at a step that precedes its effects. Nothing was applied, so a
   * timeout becomes UNAVAILABLE.
   */
  public static Throwable beforeEffects(Throwable step) {
    return step instanceof ClusterException e && e.kind == Kind.TIMEOUT
        ? unavailable(String.valueOf(step.getMessage()))
        : step;
  }

  /** The failure of all requests in a cluster that may be a wiped seed's. */
  public static ClusterException provisional() {
    return unavailable("this cluster serves no keys until a majority of its seeds has joined it");
  }
}
