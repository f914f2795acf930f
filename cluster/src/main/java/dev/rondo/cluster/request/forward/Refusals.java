package dev.rondo.cluster.request.forward;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.ForwardMessages.ForwardReply;
import dev.rondo.cluster.network.transport.Message.Status;

/** The failure of a forwarded request on the wire: its kind is the status of the reply. */
final class Refusals {

  private Refusals() {}

  static ForwardReply encode(long id, Throwable cause) {
    if (cause instanceof MovedException moved) {
      return new ForwardReply(
          id, Status.NOT_MINE, new FieldWriter().i64(moved.coordinator().actor()).done());
    }
    if (!(cause instanceof ClusterException known)) {
      return ForwardReply.refusal(id, Status.FAILED, "");
    }
    Status status =
        switch (known.kind()) {
          case UNAVAILABLE ->
              known instanceof TooLongException ? Status.TOO_LONG : Status.NOT_READY;
          case OVERLOADED -> Status.OVERLOADED;
          case TIMEOUT, TOO_FEW_REPLICAS -> Status.FAILED;
        };
    return ForwardReply.refusal(id, status, String.valueOf(known.getMessage()));
  }

  /** The failure in a reply that is not OK. */
  static ClusterException decode(NodeId from, ForwardReply reply) {
    if (reply.status() == Status.NOT_MINE && reply.reply().length == Long.BYTES) {
      return new MovedException(new NodeId(new FieldReader(reply.reply()).i64()));
    }
    String reason = reply.reason();
    return switch (reply.status()) {
      case TOO_LONG -> new TooLongException();
      case FAILED ->
          ClusterException.timeout(reason.isEmpty() ? "node " + from + " failed" : reason);
      case OVERLOADED ->
          reason.equals(LargeCommandException.REASON)
              ? new LargeCommandException()
              : ClusterException.overloaded(
                  reason.isEmpty() ? "node " + from + " is overloaded" : reason);
      default ->
          ClusterException.unavailable(
              reason.isEmpty() ? "node " + from + " refused: " + reply.status() : reason);
    };
  }
}
