package dev.rondo.cluster.network.transport;

/**
 * A message from another node, or a file with its fields, violates its format or exceeds a limit.
 */
public final class MalformedMessageException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public MalformedMessageException(String message) {
    super(message);
  }
}
