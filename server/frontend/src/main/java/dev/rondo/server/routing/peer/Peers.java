package dev.rondo.server.routing.peer;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.RetryBudget;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests from this node's command layer to the other nodes. Thread-safe. */
public final class Peers {

  private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

  private static final int RETRIES_AT_ONCE = 1000;

  /** Decodes an answer without contents. */
  public static final Function<byte[], Done> NOTHING = _ -> Done.DONE;

  private final ClusterState state;
  private final Forwarder forwarder;
  private final Scheduler scheduler;
  private final LongSupplier nanoClock;
  private final RoutingSettings settings;
  private final RetryBudget budget;

  public Peers(
      ClusterState state,
      Forwarder forwarder,
      Scheduler scheduler,
      LongSupplier nanoClock,
      RoutingSettings settings) {
    this.state = state;
    this.forwarder = forwarder;
    this.scheduler = scheduler;
    this.nanoClock = nanoClock;
    this.settings = settings;
    this.budget = new RetryBudget(settings.retryPercent(), RETRIES_AT_ONCE);
  }

  public ClusterState state() {
    return state;
  }

  public Forwarder forwarder() {
    return forwarder;
  }

  public RoutingSettings settings() {
    return settings;
  }

  /** Limits the retries of requests that may have run to a share of all requests. */
  public RetryBudget budget() {
    return budget;
  }

  public long nanoTime() {
    return nanoClock.getAsLong();
  }

  /** When a request that begins now times out. */
  public long deadlineNanos() {
    return nanoTime() + TimeUnit.MILLISECONDS.toNanos(settings.requestTimeoutMillis());
  }

  public void after(long millis, Runnable task) {
    var _ = scheduler.schedule(millis, task);
  }

  /** The other nodes of the ring, live or not. */
  public List<NodeId> inRing() {
    Set<NodeId> nodes = new LinkedHashSet<>(state.replicas(0));
    state.fallbacks(0).forEach(nodes::add);
    nodes.remove(state.self());
    return List.copyOf(nodes);
  }

  /**
   * Whether this node has a usable copy of every key: the ring has no more nodes than the
   * replication factor {@code replicas}, and this node is in it and is not recovering.
   */
  public boolean haveNoOtherKeys(int replicas) {
    return inRing().size() < replicas
        && state.replicas(0).contains(state.self())
        && !state.isRecovering();
  }

  /** Sends a request once. An answer that cannot be decoded is a failure. */
  public <T> void ask(
      NodeId node, ForwardRequest request, Function<byte[], T> decoder, Completion<T> done) {
    forwarder.forward(node, ForwardCodec.encode(request), Completions.attempt(done, decoder));
  }

  /**
   * Sends a request, and retries it until its deadline while the answer is still wanted. The
   * request may run twice.
   */
  public <T> void sendUntilDeadline(
      NodeId node,
      ForwardRequest request,
      Function<byte[], T> decoder,
      BooleanSupplier isWanted,
      Completion<T> done) {
    ForwardRetries retries = new ForwardRetries(this);
    new Loop(loop ->
        ask(
            node,
            request,
            decoder,
            Completions.of(
                done::success,
                cause -> {
                  if (!isWanted.getAsBoolean() || !retries.schedule(cause, true, loop::next)) {
                    done.failure(cause);
                  }
                })))
        .next();
  }

  /**
   * Sends a request once to each of the given nodes.
   *
   * @param next receives the nodes that may not have received it
   */
  public void tell(Collection<NodeId> nodes, ForwardRequest request, Consumer<Set<NodeId>> next) {
    byte[] encoded = ForwardCodec.encode(request);
    Answers.<byte[]>gather(
        nodes,
        (node, done) -> forwarder.forward(node, encoded, done),
        answers -> {
          answers
              .failures()
              .forEach(
                  (node, cause) -> LOG.debug("node {} may have missed a request", node, cause));
          next.accept(answers.failures().keySet());
        });
  }
}
