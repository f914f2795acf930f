package dev.rondo.cluster.request.quorum;

import dev.rondo.cluster.ClusterException;

/** This node cannot serve yet: nothing was done, and waiting helps. */
final class StartingException extends ClusterException {
  private static final long serialVersionUID = 1L;

  StartingException(String reason) {
    super(Kind.UNAVAILABLE, reason);
  }
}
