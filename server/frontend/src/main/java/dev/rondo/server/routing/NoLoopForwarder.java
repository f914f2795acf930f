package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.server.routing.peer.ForwardCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.session.OwnChange;
import dev.rondo.server.session.Session;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Forwards the write of a client with NOLOOP. The coordinator returns the write's changes with its
 * reply, so that this node sends the client no invalidation for them.
 */
public record NoLoopForwarder(Forwarder forwarder, Session session, List<Key> keys)
    implements Forwarder {
  private static final int MIN_CHANGE_BYTES = 9;

  /**
   * Returns the forwarder for a write: this wrapper for a client with NOLOOP, else the usual one.
   */
  static Forwarder of(RoutedCall call, Peers peers) {
    return call.session.caching().origin() != 0
        ? new NoLoopForwarder(peers.forwarder(), call.session, call.keys())
        : peers.forwarder();
  }

  @Override
  public void forward(NodeId to, byte[] command, Completion<byte[]> done) {
    forwarder.forward(to, request(command), begin(done));
  }

  @Override
  public void forwardLong(NodeId to, byte[] command, Completion<byte[]> done) {
    forwarder.forwardLong(to, request(command), begin(done));
  }

  private static byte[] request(byte[] command) {
    return ForwardCodec.encode(new ForwardRequest.NoLoop(command));
  }

  private Completion<byte[]> begin(Completion<byte[]> done) {
    Consumer<List<OwnChange>> ended = session.caching().writingElsewhere(keys);
    Consumer<Throwable> failed =
        cause -> {
          ended.accept(List.of());
          done.failure(cause);
        };
    return Completions.of(
        answer -> {
          List<OwnChange> changes = new ArrayList<>();
          byte[] reply;
          try {
            reply = decode(answer, changes);
          } catch (MalformedMessageException _) {
            failed.accept(ClusterException.timeout("the reply of another node cannot be decoded"));
            return;
          }
          ended.accept(changes);
          done.success(reply);
        },
        failed);
  }

  /** Encodes the answer to {@link ForwardRequest.NoLoop}. */
  public static byte[] encode(List<OwnChange> changes, byte[] reply) {
    FieldWriter out = new FieldWriter().varint(changes.size());
    changes.forEach(change -> out.bytes(change.name().bytes()).i64(change.version()));
    return out.bytes(reply).done();
  }

  private static byte[] decode(byte[] answer, List<OwnChange> changes) {
    FieldReader in = new FieldReader(answer);
    for (int i = in.count(MIN_CHANGE_BYTES, answer.length); i > 0; i--) {
      changes.add(new OwnChange(new Key(0, in.bytes(answer.length)), in.i64()));
    }
    byte[] reply = in.bytes(answer.length);
    in.end();
    return reply;
  }
}
