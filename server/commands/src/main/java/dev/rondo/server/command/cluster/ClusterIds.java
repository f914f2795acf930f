package dev.rondo.server.command.cluster;

import dev.rondo.cluster.NodeId;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/**
 * Nodes' ids as Redis Cluster's clients expect them: 40 hexadecimal digits. A node's own id has 16,
 * which are repeated up to 40: every node derives the same id, and operators recognize it.
 */
final class ClusterIds {
  private static final int DIGITS = 40;
  private static final int OWN_DIGITS = 16;

  private ClusterIds() {}

  /** Parses a node id of 40 or 16 digits; empty if it is invalid. */
  static Optional<NodeId> parse(String text) {
    if (!text.matches("[0-9a-fA-F]{16}|[0-9a-fA-F]{40}")) {
      return Optional.empty();
    }
    long actor = Long.parseUnsignedLong(text.substring(0, OWN_DIGITS), 16);
    boolean same = actor != 0 && of(new NodeId(actor)).startsWith(text.toLowerCase(Locale.ROOT));
    return same ? Optional.of(new NodeId(actor)) : Optional.empty();
  }

  static String of(NodeId id) {
    return id.toString().repeat(3).substring(0, DIGITS);
  }

  /** The id of a node's replica address. Clients expect each address to have its own. */
  static String ofReplica(NodeId id) {
    return (id.toString().repeat(2) + HexFormat.of().toHexDigits(~id.actor())).substring(0, DIGITS);
  }
}
