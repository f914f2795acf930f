package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.Transport;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.storage.Completion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages of {@link FrontEnds} by direct calls, with the faults that a test injects.
 */
public final class DirectNetwork {
  /** What becomes of the next forwarded request instead of its success. */
  public enum Fault {
    /** It never arrives. */
    UNAVAILABLE,
    /** Too much waits for the other node already. */
    OVERLOADED,
    /** It never arrives, but the sender does not know that. */
    LOST,
    /** It runs when the test says so, a second late. */
    DELAYED,
    /** It runs, and the answer is lost. */
    ANSWER_LOST,
    /** All is well this time. */
    NONE
  }

  /** A request that one node handed to another. */
  public record Forwarded(NodeId from, NodeId to) {}

  public final List<Forwarded> forwarded = new CopyOnWriteArrayList<>();

  /** The size of all forwarded requests. */
  final AtomicLong forwardedBytes = new AtomicLong();

  public final Deque<Fault> faults = new ArrayDeque<>();

  /** Runs before the sender learns of {@link Fault#ANSWER_LOST}. */
  Runnable whileAnswerIsLost = () -> {};

  /** Runs the command of {@link Fault#DELAYED}. */
  Runnable delayed = () -> {};

  private final FixedRing ring;
  private final Function<NodeId, FrontEnd> nodes;

  DirectNetwork(FixedRing ring, Function<NodeId, FrontEnd> nodes) {
    this.ring = ring;
    this.nodes = nodes;
  }

  Link linkOf(NodeId sender) {
    return new Link(sender);
  }

  /** How one node reaches the others. */
  final class Link implements Forwarder, Transport {
    private final NodeId id;

    private Link(NodeId id) {
      this.id = id;
    }

    @Override
    public void forward(NodeId to, byte[] command, Completion<byte[]> done) {
      if (nodes.apply(to).coordinator.transactions().isRequest(command)) {
        nodes.apply(to).coordinator.transactions().answer(command, Fence.NONE, done);
        return;
      }
      forwarded.add(new Forwarded(id, to));
      forwardedBytes.addAndGet(command.length);
      Fault fault = ring.dead.contains(to) ? Fault.UNAVAILABLE : faults.poll();
      switch (fault) {
        case UNAVAILABLE ->
            done.failure(new ClusterException(ClusterException.Kind.UNAVAILABLE, "unsent"));
        case OVERLOADED ->
            done.failure(new ClusterException(ClusterException.Kind.OVERLOADED, "too much waits"));
        case DELAYED -> {
          delayed = () -> nodes.apply(to).service().run(command, 2000, 1000, Fence.NONE, unheard());
          done.failure(new ClusterException(ClusterException.Kind.TIMEOUT, "no answer"));
        }
        case LOST -> done.failure(new ClusterException(ClusterException.Kind.TIMEOUT, "no answer"));
        case null, default ->
            nodes
                .apply(to)
                .service()
                .run(
                    command, 2000, 0, Fence.NONE, fault == Fault.ANSWER_LOST ? losing(done) : done);
      }
    }

    private static Completion<byte[]> unheard() {
      return new Completion<>() {
        @Override
        public void success(byte[] reply) {}

        @Override
        public void failure(Throwable cause) {}
      };
    }

    private Completion<byte[]> losing(Completion<byte[]> done) {
      return new Completion<>() {
        @Override
        public void success(byte[] reply) {
          whileAnswerIsLost.run();
          done.failure(new ClusterException(ClusterException.Kind.TIMEOUT, "no answer"));
        }

        @Override
        public void failure(Throwable cause) {
          done.failure(cause);
        }
      };
    }

    @Override
    public boolean send(
        NodeAddress to,
        @Nullable NodeId addressee,
        ConnectionClass connectionClass,
        Message message) {
      FrontEnd other = nodes.apply(ring.nodeAt(to));
      Requests requests = nodes.apply(id).requests;
      if (ring.dead.contains(other.id)) {
        return false;
      }
      switch (message) {
        case ReadMessages.Read read ->
            other.reads.read(id, read, reply -> requests.replied(other.id, reply));
        case WriteMessages.Batch write ->
            other.writes.write(id, write, reply -> requests.replied(other.id, reply));
        case WriteMessages.Write write ->
            other.writes.write(id, write, reply -> requests.replied(other.id, reply));
        default -> throw new IllegalArgumentException("not expected: " + message);
      }
      return true;
    }

    @Override
    public void forget(NodeAddress node) {}

    @Override
    public void reset(NodeAddress node) {}
  }
}
