package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;

/** Where a command runs. */
sealed interface Route {
  /** The command runs on this node, through its coordinator if it names keys. */
  Route HERE = new Here();

  /** See {@link #HERE}. */
  record Here() implements Route {}

  /** The command runs on another node, the coordinator of its keys. */
  record Forward(NodeId to) implements Route {}

  /** The read runs on another node, unless that is slow or fails; see {@link ForwardedRead}. */
  record Read(NodeId from) implements Route {}

  /**
   * The command is refused.
   *
   * @param error the reply, starting with its error code
   */
  record Refuse(String error) implements Route {}
}
