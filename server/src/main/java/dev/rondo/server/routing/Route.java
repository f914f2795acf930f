package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;

/** Where a command runs. */
sealed interface Route {
  /** On this node, by its coordinator if it names keys. */
  Route HERE = new Here();

  /** On every node. */
  Route EVERYWHERE = new Everywhere();

  /** See {@link #HERE}. */
  record Here() implements Route {}

  /** See {@link #EVERYWHERE}. */
  record Everywhere() implements Route {}

  /** On another node, the coordinator of its keys. */
  record Forward(NodeId to) implements Route {}

  /** On another node, unless that is slow or fails; see {@link ForwardedRead}. */
  record Read(NodeId from) implements Route {}

  /**
   * The command is refused.
   *
   * @param error the reply, starting with its error code
   */
  record Refuse(String error) implements Route {}
}
