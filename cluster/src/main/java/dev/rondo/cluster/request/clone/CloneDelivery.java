package dev.rondo.cluster.request.clone;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replication.CloneOffer;
import dev.rondo.cluster.data.replication.Destination;
import dev.rondo.cluster.data.replication.EncodedEntry;
import dev.rondo.cluster.data.replication.ReplicaAck;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.request.quorum.Quorum;
import dev.rondo.cluster.request.quorum.ReplicaAvailability;
import dev.rondo.cluster.request.quorum.Requirement;
import dev.rondo.cluster.request.quorum.WaitPolicy;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.ElementRange;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.RangeReader;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers the clone of a large collection to the live replicas of its key, until they have fetched
 * it. Thread-safe.
 */
public final class CloneDelivery {

  private static final Logger LOG = LoggerFactory.getLogger(CloneDelivery.class);

  /** A replica continues to fetch when a connection breaks, so asking again costs little. */
  private static final int ATTEMPTS = 5;

  /**
   * The pause before the next attempt. Cloning makes nodes busy, so they may be suspected for a
   * moment.
   */
  private static final long PAUSE_MILLIS = 1000;

  /**
   * A second for a megabyte: only a stuck replica is slower, and a failed one is noticed earlier.
   */
  private static final long NANOS_PER_BYTE = 1000;

  private final ClusterState state;
  private final Timers timers;
  private final ReplicaClient client;
  private final Replica local;

  private final ReplicaAvailability availability;
  private final WaitPolicy waitPolicy;

  /** By their numbers, which are hybrid times as those of snapshots. */
  private final Map<Long, OfferedClone> offered = new ConcurrentHashMap<>();

  public CloneDelivery(
      ClusterState state,
      Timers timers,
      ReplicaClient client,
      ReplicaAvailability availability,
      WaitPolicy waitPolicy) {
    this.availability = availability;
    this.waitPolicy = waitPolicy;
    this.state = state;
    this.timers = timers;
    this.client = client;
    this.local = client.local();
  }

  /**
   * One clone.
   *
   * @param version of the new entry
   * @param original is not read any more when the delivery has completed
   */
  private record Request(
      Key key,
      Entry version,
      CloneOffer.RangeReading original,
      Requirement requirement,
      long deadlineNanos) {}

  /**
   * Succeeds if all live replicas have the clone, and they meet a level.
   *
   * @param version of the new entry
   * @param original a tree; is not read any more when the delivery has completed
   */
  public void deliver(Key key, Entry version, Entry original, Level level, Completion<Done> done) {
    TreeElements tree = (TreeElements) original.elements();
    CloneOffer.RangeReading ranges =
        (asked, answer) ->
            local
                .keyspace()
                .execute(
                    () -> new RangeReader(tree, local.encoding().rangeLimits()).answer(asked),
                    answer);
    Requirement requirement = availability.requirement(level, state.placement(key.slot()));
    long deadlineNanos = waitPolicy.deadline() + tree.weightBytes() * NANOS_PER_BYTE;
    new Delivery(new Request(key, version, ranges, requirement, deadlineNanos), done).start();
  }

  /** Whether replicas may still fetch a clone that was made up to an event. */
  public boolean offersUpTo(long event) {
    return offered.values().stream().anyMatch(clone -> clone.event() <= event);
  }

  /** Answers a replica; false if the request is not for an offered clone. */
  public boolean answer(ReadMessages.ReadRanges request, ReplyTo replyTo) {
    OfferedClone clone = offered.get(request.snapshot());
    if (clone == null) {
      return false;
    }
    BiConsumer<Message.Status, byte[]> reply =
        (status, contents) ->
            replyTo.send(
                new ReadMessages.RangesReply(request.id(), status, request.snapshot(), contents));
    Completion<List<ElementRange>> done =
        Completions.of(
            ranges -> reply.accept(Message.Status.OK, ElementRange.encode(ranges)),
            cause -> {
              LOG.warn("a collection cannot be cloned to {}", request.key(), cause);
              reply.accept(Message.Status.FAILED, new byte[0]);
            });
    local
        .keyspace()
        .execute(
            () -> ElementRange.decode(request.ranges()),
            Completions.then(done, asked -> clone.read(asked, done)));
    return true;
  }

  private final class Delivery {
    private final Request request;
    private final Key key;
    private final CloneOffer offer;
    private final OfferedClone clone;

    /** Guarded by this, until all replicas have answered. */
    private final Quorum quorum;

    private final Completion<Done> done;

    Delivery(Request request, Completion<Done> done) {
      this.request = request;
      this.key = request.key();
      this.offer = new CloneOffer(local.nextHybridTime(), request.version());
      this.clone = new OfferedClone(local, request.original(), request.version());
      this.quorum = new Quorum(request.requirement());
      this.done = done;
    }

    void start() {
      Placement placement = state.placement(key.slot());
      Set<NodeId> nodes = new LinkedHashSet<>(state.live(placement.replicas()));
      nodes.addAll(state.live(placement.others()));
      offered.put(offer.number(), clone);
      AllOf.each(
          nodes,
          (node, ended) -> offerTo(node, 1, ended),
          Completions.of(
              _ -> end(quorum.isReached()),
              cause -> {
                LOG.warn("a replica could not fetch the clone for {}", key, cause);
                end(false);
              }));
    }

    private void offerTo(NodeId node, int attempt, Completion<Done> ended) {
      Completion<Done> fetched =
          Completions.of(
              _ -> {
                deliveredTo(node);
                ended.success(Done.DONE);
              },
              cause -> timers.later(PAUSE_MILLIS, () -> failed(node, attempt, cause, ended)));
      if (node.equals(state.self())) {
        offer.fetch(local, key, clone, false, Completions.withoutResult(fetched));
      } else {
        EncodedEntry row = new EncodedEntry(request.version(), offer.encode());
        client.write(
            new Destination(node, request.deadlineNanos()), key, row, ReplicaAck.to(fetched));
      }
    }

    private void failed(NodeId node, int attempt, Throwable cause, Completion<Done> ended) {
      if (!state.isLive(node)) {
        ended.success(Done.DONE);
      } else if (attempt < ATTEMPTS) {
        LOG.info("node {} is asked again to fetch a clone: {}", node, cause.toString());
        offerTo(node, attempt + 1, ended);
      } else {
        ended.failure(cause);
      }
    }

    private synchronized void deliveredTo(NodeId node) {
      quorum.answered(node, state);
    }

    private void end(boolean isDelivered) {
      offered.remove(offer.number());
      clone.close(
          isDelivered
              ? () -> done.success(Done.DONE)
              : () ->
                  done.failure(
                      ClusterException.timeout(
                          "more replicas had to fetch the collection; the write may have been applied")));
    }
  }
}
