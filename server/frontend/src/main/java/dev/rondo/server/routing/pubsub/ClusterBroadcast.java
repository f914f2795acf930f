package dev.rondo.server.routing.pubsub;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.server.command.pubsub.Broadcast;
import dev.rondo.server.keyspace.events.KeyNotification;
import dev.rondo.server.keyspace.events.RemoteSubscribers;
import dev.rondo.server.routing.peer.ForwardCodec;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.ForwardRequest.Message;
import dev.rondo.server.routing.peer.ForwardRequest.Messages;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.storage.Completion;
import dev.rondo.storage.bytes.SplitMix;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Sends published messages and keyspace events to the other nodes that may have a subscriber, in a
 * {@link MessageStream} for each, and asks them for their subscribers. Only the live nodes of this
 * region are waited for. Thread-safe.
 */
final class ClusterBroadcast implements Broadcast, RemoteSubscribers {

  private final Peers peers;
  private final HeldFilters held;
  private final GrantedFilters granted;
  private volatile Streams streams = new Streams(-1, List.of(), List.of());

  /** The streams to all other members, and the ring and the live nodes that they were made for. */
  private record Streams(long epoch, List<NodeId> live, List<MessageStream> all) {}

  ClusterBroadcast(Peers peers, HeldFilters held, GrantedFilters granted) {
    this.peers = peers;
    this.held = held;
    this.granted = granted;
  }

  @Override
  public void toOtherNodes(
      SubscriptionKind kind, byte[] channel, byte[] message, IntConsumer receivers) {
    Message published = new Message.Published(new ForwardRequest.Publish(kind, channel, message));
    Sum sum = new Sum(receivers);
    for (MessageStream stream : streams()) {
      if (held.forMessageTo(stream.node).passes(channel)) {
        stream.add(published, isAwaited(stream.node) ? sum.part() : null);
      }
    }
    sum.end();
  }

  @Override
  public void send(KeyNotification notification) {
    Message event = new Message.Event(notification);
    List<byte[]> channels = notification.channels();
    for (MessageStream stream : streams()) {
      if (held.forMessageTo(stream.node).passesAny(channels)) {
        stream.add(event, null);
      }
    }
  }

  private boolean isAwaited(NodeId node) {
    return peers.state().isLive(node) && peers.state().isNear(node);
  }

  private List<MessageStream> streams() {
    Streams known = streams;
    ClusterState state = peers.state();
    return known.epoch() == state.epoch() && known.live().equals(state.liveOthers())
        ? known.all()
        : updateStreams();
  }

  /** An unreachable member keeps its stream, which bridges the interruption. */
  private synchronized List<MessageStream> updateStreams() {
    ClusterState state = peers.state();
    long epoch = state.epoch();
    List<NodeId> live = state.liveOthers();
    Set<NodeId> missing = new TreeSet<>(live);
    missing.addAll(peers.inRing());
    List<MessageStream> all = new ArrayList<>();
    for (MessageStream stream : streams.all()) {
      if (missing.remove(stream.node) || state.addressOf(stream.node) != null) {
        all.add(stream);
      } else {
        stream.close();
      }
    }
    for (NodeId node : missing) {
      long id = SplitMix.mix(state.self().actor()) + peers.nanoTime();
      all.add(new MessageStream(node, id, peers, this::sendBatch));
    }
    streams = new Streams(epoch, live, List.copyOf(all));
    return all;
  }

  private void sendBatch(NodeId node, Messages batch, Completion<List<Integer>> done) {
    int size = batch.messages().size();
    if (peers.state().has(Feature.MESSAGE_STREAMS)) {
      ask(node, batch, reply -> ForwardReplyCodec.decodeReceivers(size, reply), done);
      return;
    }
    // release 0.4.0 counts no receivers, and would deliver a retry twice
    Sum sum = new Sum(_ -> done.success(Collections.nCopies(size, 0)));
    for (Message message : batch.messages()) {
      IntConsumer part = sum.part();
      ask(
          node,
          switch (message) {
            case Message.Published(ForwardRequest.Publish publish) -> publish;
            case Message.Event(KeyNotification event) -> new ForwardRequest.Events(List.of(event));
          },
          Peers.NOTHING,
          Completions.always(() -> part.accept(0)));
    }
    sum.end();
  }

  /** Sends a request that fails as soon as the node is suspected, as a write stops waiting then. */
  private <T> void ask(
      NodeId node, ForwardRequest request, Function<byte[], T> decoder, Completion<T> done) {
    peers
        .forwarder()
        .forwardLong(node, ForwardCodec.encode(request), Completions.attempt(done, decoder));
  }

  @Override
  public void countReceivers(SubscriptionKind kind, byte[] channel, IntConsumer receivers) {
    Sum sum = new Sum(receivers);
    for (NodeId node : peers.state().liveOthers()) {
      if (isAwaited(node)
          && peers.state().has(Feature.MESSAGE_STREAMS)
          && held.forMessageTo(node).passes(channel)) {
        IntConsumer part = sum.part();
        peers.ask(
            node,
            new ForwardRequest.Receivers(kind, channel),
            ForwardReplyCodec::decodeNumber,
            Completions.of(count -> part.accept(count.intValue()), _ -> part.accept(0)));
      }
    }
    sum.end();
  }

  @Override
  public void whenSubscribed(SubscriptionKind kind, List<String> names, Runnable task) {
    granted.whenCovered(kind, names, task);
  }

  @Override
  public void whenArrived(Runnable task) {
    onStreams(this::isAwaited, MessageStream::whenConfirmed, task);
  }

  /** See {@link SubscriberService#beforeStop}. */
  void rest(Runnable task) {
    onStreams(_ -> true, MessageStream::rest, task);
  }

  private void onStreams(
      Predicate<NodeId> nodes, BiConsumer<MessageStream, Runnable> step, Runnable task) {
    Sum sum = new Sum(_ -> task.run());
    for (MessageStream stream : streams.all()) {
      if (nodes.test(stream.node)) {
        IntConsumer part = sum.part();
        step.accept(stream, () -> part.accept(0));
      }
    }
    sum.end();
  }

  /** Adds up numbers that arrive on any thread, and passes on their total. */
  private static final class Sum {
    private final IntConsumer done;
    private final AtomicInteger total = new AtomicInteger();

    /** The missing parts, and one for {@link #end}. */
    private final AtomicInteger missing = new AtomicInteger(1);

    Sum(IntConsumer done) {
      this.done = done;
    }

    IntConsumer part() {
      missing.incrementAndGet();
      return this::add;
    }

    /** No further part follows. */
    void end() {
      add(0);
    }

    private void add(int number) {
      total.addAndGet(number);
      if (missing.decrementAndGet() == 0) {
        done.accept(total.get());
      }
    }
  }

  @Override
  public void countSubscribers(
      SubscriptionKind kind, List<String> names, Completion<Map<String, Long>> done) {
    ClusterState state = peers.state();
    ForwardRequest request = new ForwardRequest.Subscribers(kind, names);
    Answers.<Map<String, Long>>gather(
        state.liveOthers(),
        (node, one) ->
            peers.sendUntilDeadline(
                node, request, ForwardReplyCodec::decodeCounts, () -> state.isLive(node), one),
        answers -> addUp(answers, done));
  }

  /**
   * A node that went down has no clients any more. Without a live node's the count would be wrong.
   */
  private void addUp(Answers<Map<String, Long>> answers, Completion<Map<String, Long>> done) {
    for (Map.Entry<NodeId, Throwable> failure : answers.failures().entrySet()) {
      if (peers.state().isLive(failure.getKey())) {
        done.failure(
            ClusterException.unavailable(
                "node %s did not report its subscribers: %s"
                    .formatted(failure.getKey(), failure.getValue().getMessage())));
        return;
      }
    }
    Map<String, Long> sums = new HashMap<>();
    answers
        .values()
        .values()
        .forEach(counts -> counts.forEach((name, count) -> sums.merge(name, count, Long::sum)));
    done.success(sums);
  }
}
