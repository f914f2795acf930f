package dev.rondo.cluster.request.forward;

import dev.rondo.cluster.ClusterException;

/** The reply to a forwarded read does not fit one message, and has to be fetched in parts. */
public final class TooLongException extends ClusterException {

  private static final long serialVersionUID = 1L;

  public TooLongException() {
    super(Kind.UNAVAILABLE, "the reply is too long for one message");
  }
}
