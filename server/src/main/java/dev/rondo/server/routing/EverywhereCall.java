package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Reply;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a command on every node: here, and if that succeeds on all other live nodes at once. When
 * all have ended, successfully or not, it returns the reply of this node.
 */
final class EverywhereCall {
  private final RoutedCall call;
  private final Attempts.Dependencies dependencies;
  private final Keyspace local;
  private final List<NodeId> others;
  private final AtomicInteger missing;

  EverywhereCall(
      RoutedCall call, ClusterState state, Attempts.Dependencies dependencies, Keyspace local) {
    this.call = call;
    this.dependencies = dependencies;
    this.local = local;
    this.others = state.liveOthers();
    this.missing = new AtomicInteger(others.size());
  }

  void start() {
    call.dispatcher()
        .run(
            call.spec(),
            call.arguments(),
            call.session(),
            local,
            call.consistency(),
            this::doneHere);
  }

  private void doneHere(Reply reply) {
    byte[] encoded = encode(reply);
    if (isError(encoded) || others.isEmpty()) {
      call.answer(encoded);
      return;
    }
    byte[][] arguments = call.spec().forwarded(call.arguments());
    byte[] request = ForwardCodec.encode(new ForwardRequest.Command(call.caller(), arguments));
    for (NodeId node : others) {
      Attempts.start(dependencies, node, new OnNode(node, request, encoded));
    }
  }

  private byte[] encode(Reply reply) {
    ReplyBuffer buffer = ReplyBuffer.pooled();
    try {
      reply.writeTo(new ReplyWriter(buffer, call.session().respVersion()));
      return buffer.takeBytes();
    } finally {
      buffer.release();
    }
  }

  private static boolean isError(byte[] reply) {
    return reply.length > 0 && reply[0] == '-';
  }

  private void ended(byte[] reply) {
    if (missing.decrementAndGet() == 0) {
      call.answer(reply);
    }
  }

  /** The command on one other node. */
  private final class OnNode implements Attempts.Task {
    private final NodeId node;
    private final byte[] request;
    private final byte[] replyHere;

    OnNode(NodeId node, byte[] request, byte[] replyHere) {
      this.node = node;
      this.request = request;
      this.replyHere = replyHere;
    }

    @Override
    public byte[] request() {
      return request;
    }

    @Override
    public boolean isRepeatable() {
      return call.spec().isRepeatable(call.arguments());
    }

    @Override
    public Route route() {
      return new Route.Forward(node);
    }

    @Override
    public void answered(byte[] reply) {
      ended(replyHere);
    }

    @Override
    public void belongsElsewhere(Route route) {
      throw new IllegalStateException("belongs to its node");
    }

    @Override
    public void failed(Throwable cause) {
      ended(replyHere);
    }
  }
}
