package dev.rondo.cluster.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.ring.Plan.Kind;

/** A transaction may have changed keys, so it must not run again. */
final class UnknownOutcomeException extends ClusterException {
  private static final long serialVersionUID = 1L;

  UnknownOutcomeException(String what, Throwable cause) {
    super(Kind.TIMEOUT, what + ": " + cause.getMessage());
  }
}
