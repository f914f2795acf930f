package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.ClusterException;

/** A row was not read, because its atomic record is not confirmed. */
public final class InDoubtException extends ClusterException {
  private static final long serialVersionUID = 1L;

  static final String REASON = "the outcome of a transaction on the key is not known yet";

  private final boolean isAbandoned;

  public InDoubtException(boolean isAbandoned) {
    super(Kind.UNAVAILABLE, REASON);
    this.isAbandoned = isAbandoned;
  }

  /** Whether the node has given the record up, and will take the row from the other replicas. */
  public boolean isAbandoned() {
    return isAbandoned;
  }
}
