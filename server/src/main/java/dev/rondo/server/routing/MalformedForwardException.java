package dev.rondo.server.routing;

/** A message from another node violates {@code server/FORWARD.md} or exceeds a limit. */
final class MalformedForwardException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  MalformedForwardException(String message) {
    super(message, null, false, false);
  }
}
