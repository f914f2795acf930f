package dev.rondo.server.routing.metadata;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.server.metadata.Exchange;
import dev.rondo.server.metadata.Items;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.MetadataCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.routing.peer.RequestHandlers;
import dev.rondo.storage.Completion;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the metadata equal on all nodes. A change is pushed to all live nodes before it is
 * answered. Each node also pulls from all others at its start, and then from one per second, so a
 * node that was unreachable receives changes.
 */
public final class MetadataExchange implements Exchange {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataExchange.class);
  private static final long PULL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long RETRY_MILLIS = 250;

  /** How often the node looks for nodes that have become live. */
  private static final long CHECK_MILLIS = 50;

  private final Peers peers;
  private final Metadata metadata;
  private final MetadataTasks tasks;
  private final Set<NodeId> inFlight = ConcurrentHashMap.newKeySet();

  /** The live nodes whose metadata was merged since they became live. */
  private final Set<NodeId> pulled = ConcurrentHashMap.newKeySet();

  // Used only by the scheduler's thread.
  private int turn;
  private long turnNanos;

  /**
   * @param background merges, which writes to the disk
   */
  public MetadataExchange(Peers peers, Executor background, Metadata metadata) {
    this.peers = peers;
    this.metadata = metadata;
    this.tasks = new MetadataTasks(metadata, background);
    this.turnNanos = peers.nanoTime();
  }

  /** Starts pulling. */
  public void start() {
    peers.after(CHECK_MILLIS, this::check);
  }

  /** Whether the metadata of any live node has arrived. */
  public boolean hasPulled() {
    return !pulled.isEmpty();
  }

  /** Whether this node has the metadata of a majority of these nodes, which may include itself. */
  public boolean knowsMajorityOf(Collection<NodeId> nodes) {
    NodeId self = peers.state().self();
    return 2 * nodes.stream().filter(node -> node.equals(self) || pulled.contains(node)).count()
        > nodes.size();
  }

  /** A node without a ring is in no cluster yet. */
  private List<NodeId> partners() {
    return peers.state().epoch() == 0 ? List.of() : peers.state().liveOthers();
  }

  private void check() {
    start();
    long joins = metadata.joins(); // before the partners, which a join changes
    List<NodeId> live = partners();
    pulled.retainAll(Set.copyOf(live));
    live.stream().filter(node -> !pulled.contains(node)).forEach(node -> pull(node, joins));
    if (!live.isEmpty() && peers.nanoTime() - turnNanos >= PULL_NANOS) {
      turnNanos = peers.nanoTime();
      turn = (turn + 1) % live.size();
      pull(live.get(turn), joins);
    }
  }

  private void pull(NodeId node, long joins) {
    if (!inFlight.add(node)) {
      return;
    }
    Completion<byte[]> done =
        Completions.of(
            _ -> {
              pulled.add(node);
              inFlight.remove(node);
            },
            cause -> {
              LOG.debug("no metadata from node {}", node, cause);
              peers.after(RETRY_MILLIS, () -> inFlight.remove(node));
            });
    peers.ask(
        node,
        new ForwardRequest.PullMetadata(metadata.items().digest()),
        Function.identity(),
        Completions.then(
            done, theirs -> tasks.merge(() -> MetadataCodec.decode(theirs), joins, done)));
  }

  @Override
  public void show(Items items, Runnable done) {
    peers.tell(
        partners(), new ForwardRequest.PushMetadata(MetadataCodec.encode(items)), _ -> done.run());
  }

  public void addHandlers(RequestHandlers table) {
    table
        .on(
            ForwardRequest.PushMetadata.class,
            (_, m, done) ->
                asMember(
                    done,
                    () ->
                        tasks.merge(() -> MetadataCodec.decode(m.items()), metadata.joins(), done)))
        .on(
            ForwardRequest.PullMetadata.class,
            (_, m, done) ->
                asMember(
                    done,
                    () ->
                        tasks.run(
                            () -> MetadataCodec.encode(metadata.items().differingFrom(m.digest())),
                            done)));
  }

  private void asMember(Completion<byte[]> done, Runnable answer) {
    if (peers.state().epoch() == 0) {
      done.failure(ClusterException.unavailable("this node has no ring"));
    } else {
      answer.run();
    }
  }
}
