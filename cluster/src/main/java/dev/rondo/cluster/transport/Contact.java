package dev.rondo.cluster.transport;

import dev.rondo.cluster.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The node that answers at an address.
 *
 * @param node the node; null when it refused the connection
 * @param refusal the reason; empty when there is none
 */
public record Contact(@Nullable NodeId node, String refusal) {
  /** A node that accepted the connection, or this node itself. */
  public static Contact with(NodeId node) {
    return new Contact(node, "");
  }

  /** A node that refused the connection. */
  public static Contact refusing(String why) {
    return new Contact(null, why);
  }
}
