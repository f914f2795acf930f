package dev.rondo.cluster.forward;

/** A message from another node violates its format or exceeds a limit. */
public final class MalformedForwardException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedForwardException(String message) {
    super(message, null, false, false);
  }
}
