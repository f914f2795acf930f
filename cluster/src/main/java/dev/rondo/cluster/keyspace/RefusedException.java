package dev.rondo.cluster.keyspace;

import dev.rondo.storage.WriteOutcome;

/**
 * A command refuses what it finds in a key, such as another type. That is a reply like any other,
 * so a cluster gives it only if a majority has the entry.
 */
public abstract class RefusedException extends RuntimeException implements WriteOutcome.Carrier {
  private static final long serialVersionUID = 1L;

  /** It has no stack trace, because it is no fault. */
  protected RefusedException(String reply) {
    super(reply, null, false, false);
  }

  @Override
  public WriteOutcome outcome() {
    return WriteOutcome.NOT_APPLIED;
  }
}
