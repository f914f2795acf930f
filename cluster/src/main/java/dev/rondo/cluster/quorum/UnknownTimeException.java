package dev.rondo.cluster.quorum;

import dev.rondo.cluster.ClusterException;

/**
 * This node has not compared its clock with the others yet: nothing was done, and waiting helps.
 */
final class UnknownTimeException extends ClusterException {
  private static final long serialVersionUID = 1L;

  UnknownTimeException() {
    super(Kind.UNAVAILABLE, "this node does not know the time yet");
  }
}
