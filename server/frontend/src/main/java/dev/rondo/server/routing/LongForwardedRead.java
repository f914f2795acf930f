package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.server.command.replies.StreamTarget;
import dev.rondo.server.routing.peer.ForwardCodec;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.ReplyPart;
import dev.rondo.storage.Completion;

/** Fetches a long reply from another node part by part, as fast as the client reads it. */
final class LongForwardedRead implements Completion<byte[]> {

  private final RoutedCall call;
  private final StreamTarget target;
  private final Forwarder forwarder;
  private final NodeId from;
  private boolean isBegun;

  LongForwardedRead(RoutedCall call, StreamTarget target, Forwarder forwarder, NodeId from) {
    this.call = call;
    this.target = target;
    this.forwarder = forwarder;
    this.from = from;
  }

  void start() {
    deliver(
        new byte[0],
        new ForwardRequest.LongRead(
            new ForwardRequest.Command(call.caller(), call.command.arguments())));
  }

  private void deliver(byte[] part, ForwardRequest next) {
    isBegun |= part.length > 0;
    target.deliverPart(
        out -> out.buffer().appendPart(part),
        isConnected -> {
          if (isConnected) {
            forwarder.forwardLong(from, ForwardCodec.encode(next), this);
          } else if (next instanceof ForwardRequest.NextPart open) {
            // if this request is lost, the reply expires
            forwarder.forward(
                from,
                ForwardCodec.encode(new ForwardRequest.NextPart(-open.number())),
                Completions.always(() -> {}));
          }
        });
  }

  @Override
  public void success(byte[] answer) {
    ReplyPart part;
    try {
      part = ForwardReplyCodec.decodePart(answer);
    } catch (MalformedMessageException e) {
      failure(e);
      return;
    }
    if (part.next() == ReplyPart.END) {
      target.deliver(out -> out.buffer().appendPart(part.bytes()));
    } else {
      deliver(part.bytes(), new ForwardRequest.NextPart(part.next()));
    }
  }

  @Override
  public void failure(Throwable cause) {
    if (isBegun) {
      target.abort(cause);
    } else {
      call.refuse(cause, target);
    }
  }
}
