package dev.rondo.cluster.keyspace;

import dev.rondo.cluster.ClusterException;

/** The lease of a slot ended before a write was applied: nothing was done. */
public final class LeaseEndedException extends ClusterException {
  private static final long serialVersionUID = 1L;

  public LeaseEndedException() {
    super(Kind.UNAVAILABLE, "the slot's lease ended before the write");
  }
}
