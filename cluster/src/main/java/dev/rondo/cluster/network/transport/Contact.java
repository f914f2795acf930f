package dev.rondo.cluster.network.transport;

import dev.rondo.cluster.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The node that answers at an address.
 *
 * @param node the node; null when another node refused the connection
 * @param refusal the reason; empty when there is none
 */
public record Contact(@Nullable NodeId node, String refusal) {
  /** A node that accepted the connection, or this node itself. */
  public static Contact with(NodeId node) {
    return new Contact(node, "");
  }

  /** Another process with this node's id. */
  public static Contact twin(NodeId self, String why) {
    return new Contact(self, why);
  }

  /** Whether another process with this node's id has answered; see {@link #twin}. */
  public boolean isTwin() {
    return node != null && !refusal.isEmpty();
  }

  /** A node that refused the connection. */
  public static Contact refusing(String why) {
    return new Contact(null, why);
  }
}
