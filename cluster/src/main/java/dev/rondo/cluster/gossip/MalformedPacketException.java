package dev.rondo.cluster.gossip;

/** A packet does not follow {@code cluster/GOSSIP.md}; none of it was used. */
final class MalformedPacketException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  MalformedPacketException(String message) {
    super(message);
  }

  MalformedPacketException(String message, Throwable cause) {
    super(message, cause);
  }
}
