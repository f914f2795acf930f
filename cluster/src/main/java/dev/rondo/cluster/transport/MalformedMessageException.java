package dev.rondo.cluster.transport;

/** A message from another node violates its format or exceeds a limit. */
public final class MalformedMessageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedMessageException(String message) {
    super(message, null, false, false);
  }
}
