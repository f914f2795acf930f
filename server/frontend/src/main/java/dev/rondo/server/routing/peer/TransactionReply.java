package dev.rondo.server.routing.peer;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.replies.ErrorReplies;
import java.util.List;

/** The result of a transaction that ran on another node. */
public sealed interface TransactionReply {
  /** A watched key was changed; nothing was run. */
  record Touched() implements TransactionReply {}

  /** The transaction ran; holds the reply of each command in RESP. */
  record Done(List<byte[]> replies) implements TransactionReply {}

  /** The transaction was refused, or its outcome is unknown. */
  record Failed(CommandException error) implements TransactionReply {}

  /** Decodes a reply. Bytes that cannot be decoded become a failure with an unknown outcome. */
  static TransactionReply decode(byte[] encoded) {
    try {
      return ForwardReplyCodec.decodeTransaction(encoded);
    } catch (MalformedMessageException e) {
      return new Failed(
          ErrorReplies.replyOf(
              ClusterException.unknownOutcome("the reply of another node cannot be decoded", e)));
    }
  }
}
