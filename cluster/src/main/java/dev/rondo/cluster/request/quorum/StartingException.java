package dev.rondo.cluster.request.quorum;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.network.transport.Kind;

/** This node cannot serve yet: nothing was done, and waiting helps. */
public final class StartingException extends ClusterException {
  private static final long serialVersionUID = 1L;

  StartingException(String reason) {
    super(Kind.UNAVAILABLE, reason);
  }

  public static StartingException catchingUp() {
    return new StartingException("this region has restarted, and is catching up with the others");
  }
}
