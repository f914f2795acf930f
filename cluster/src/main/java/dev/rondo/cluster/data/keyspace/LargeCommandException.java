package dev.rondo.cluster.data.keyspace;

import dev.rondo.cluster.ClusterException;

/**
 * A request has done nothing, because a transaction with many keys has locked one of its keys. Such
 * a transaction may take longer than the timeout of a request. So the request is refused while its
 * client's node still waits for the answer, and that node sends it again.
 */
public final class LargeCommandException extends ClusterException {
  private static final long serialVersionUID = 1L;

  /** The message, by which another node recognizes this failure in a reply. */
  public static final String REASON = "a command with many keys has claimed the key";

  public LargeCommandException() {
    super(Kind.OVERLOADED, REASON);
  }
}
