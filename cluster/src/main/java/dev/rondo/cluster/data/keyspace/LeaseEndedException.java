package dev.rondo.cluster.data.keyspace;

import dev.rondo.cluster.ClusterException;

/**
 * The lease of a slot ended before a write was applied, or a former leaseholder's write arrived:
 * nothing was done, and the write may start again.
 */
public final class LeaseEndedException extends ClusterException {
  private static final long serialVersionUID = 1L;

  public LeaseEndedException() {
    this("the slot's lease ended before the write");
  }

  public LeaseEndedException(String reason) {
    super(Kind.UNAVAILABLE, reason);
  }
}
