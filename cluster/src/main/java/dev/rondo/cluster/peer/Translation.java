package dev.rondo.cluster.peer;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.Message;

/** Adapts requests and their replies to the release of the other node. Thread-safe. */
public interface Translation {
  /** For nodes that all have one release. */
  Translation NONE = new Translation() {};

  /** A request as a node has to get it, with the same id and number of parts. */
  default Message.Request asSent(NodeId to, Message.Request request) {
    return request;
  }

  /** A reply as a node of this release would have sent it. */
  default Message.Reply asReceived(Message.Reply reply) {
    return reply;
  }
}
