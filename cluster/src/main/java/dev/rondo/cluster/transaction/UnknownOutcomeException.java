package dev.rondo.cluster.transaction;

import dev.rondo.cluster.ClusterException;

/** A transaction may have changed keys, so it must not run again. */
final class UnknownOutcomeException extends ClusterException {
  private static final long serialVersionUID = 1L;

  UnknownOutcomeException(String what, Throwable cause) {
    super(Kind.TIMEOUT, what + ": " + cause.getMessage());
  }

  /** Whether a failure shows that its request has changed nothing. */
  static boolean didNothing(Throwable cause) {
    return cause instanceof ClusterException known && known.kind() != Kind.TIMEOUT;
  }
}
