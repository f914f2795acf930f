package dev.rondo.cluster.network.netty;

/**
 * Why the handshake of two nodes failed.
 *
 * @param text the reason, for the log; at most 255 bytes of printable ASCII
 * @param byPeer whether the other side refused; otherwise this one did
 */
public record Refusal(Reason reason, String text, boolean byPeer) {
  /** The reasons, with their numbers in the protocol. */
  public enum Reason {
    /** The nodes belong to clusters of different names. */
    CLUSTER_NAME(1),
    /** The nodes have different secrets. */
    SECRET(2),
    /** The nodes have no version of the protocol in common. */
    VERSION(3),
    /** A node connected to itself. */
    SELF(4),
    /** The packets were not those of a handshake. */
    MALFORMED(5),
    /** The handshake took too long. */
    TIMEOUT(6),
    /** Two processes at different addresses have the same id. */
    TWIN(7),
    /** A reason that this version does not know. */
    OTHER(0);

    private final int code;

    Reason(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    static Reason of(int code) {
      for (Reason reason : values()) {
        if (reason.code == code) {
          return reason;
        }
      }
      return OTHER;
    }
  }

  public Refusal {
    text = printable(text);
  }

  /** Sanitizes a peer's text. It is logged, so it must not look like another line of the log. */
  private static String printable(String text) {
    String clean = text.replaceAll("[^\\x20-\\x7e]", "?");
    return clean.length() > 255 ? clean.substring(0, 255) : clean;
  }

  /** Whether the refusal lasts until a setting is changed. */
  boolean isLasting() {
    return switch (reason) {
      case CLUSTER_NAME, SECRET, VERSION -> true;
      case SELF, TWIN, MALFORMED, TIMEOUT, OTHER -> false;
    };
  }

  static Refusal own(Reason reason, String text) {
    return new Refusal(reason, text, false);
  }

  @Override
  public String toString() {
    return (byPeer ? "refused by the other side: " : "refused: ") + reason + ", " + text;
  }
}
