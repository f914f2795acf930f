package dev.rondo.resp;

/** A reply exceeds the memory available for replies. */
public final class ReplyMemoryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ReplyMemoryException(String message) {
    super(message);
  }
}
