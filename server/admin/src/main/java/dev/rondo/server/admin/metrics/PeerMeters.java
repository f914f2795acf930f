package dev.rondo.server.admin.metrics;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.region.Region;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The meters that show a slow or lagging node: this node's leases and delay, and its view of each
 * peer.
 */
public final class PeerMeters {
  private final Node node;
  private final MultiGauge hints;
  private final MultiGauge roundTrips;
  private final MultiGauge lags;
  private List<String> regions = List.of();
  private List<NodeId> peers = List.of();

  public PeerMeters(MeterRegistry registry, Node node) {
    this.node = node;
    Gauge.builder("rondo.leases.share", node, own -> own.members().self().share().percent() / 100.0)
        .description("The part of its slots whose leases this node accepts, from 0 to 1.")
        .register(registry);
    Gauge.builder("rondo.node.delay", node, own -> own.shares().delay().usualMillis() / 1e3)
        .baseUnit("seconds")
        .description("How long work waits for this node's CPU, event loops or disk.")
        .register(registry);
    FunctionCounter.builder("rondo.leases.acquired", node, Node::leasesAcquired)
        .description("How often this node has acquired the lease of a slot.")
        .register(registry);
    FunctionCounter.builder("rondo.write.backs", node, Node::writeBacks)
        .description("The rows that this node has written again, unchanged, before a reply.")
        .register(registry);
    FunctionCounter.builder("rondo.fallback.writes", node, Node::fallbackWrites)
        .description("The writes that this node has sent to a fallback node instead of a replica.")
        .register(registry);
    this.lags =
        MultiGauge.builder("rondo.region.lag")
            .baseUnit("seconds")
            .description("This region has all writes of another region that are older.")
            .register(registry);
    this.hints =
        MultiGauge.builder("rondo.hints.pending")
            .description("The writes that this node keeps for a peer.")
            .register(registry);
    this.roundTrips =
        MultiGauge.builder("rondo.peer.latency")
            .baseUnit("seconds")
            .description("The smoothed round-trip time to a peer.")
            .register(registry);
  }

  /** Adds and removes peers; to be called regularly, by one thread. */
  public void tick() {
    List<NodeId> present =
        node.members().members().stream()
            .filter(member -> !member.hasLeft())
            .map(Member::id)
            .filter(id -> !id.equals(node.state().self()))
            .toList();
    if (!present.equals(peers)) {
      peers = present;
      register(hints, node::hintsFor);
      register(roundTrips, peer -> node.roundTripNanos(peer) / 1e9);
    }
    List<String> others = node.regions().others().stream().map(Region::name).toList();
    if (!others.equals(regions)) {
      regions = others;
      lags.register(
          others.stream()
              .map(name -> MultiGauge.Row.of(Tags.of("from", name), () -> lagSeconds(name)))
              .toList());
    }
  }

  private double lagSeconds(String region) {
    return node.regionProgress().lags().stream()
        .filter(lag -> lag.region().name().equals(region))
        .mapToDouble(lag -> lag.isKnown() ? lag.millis() / 1e3 : Double.POSITIVE_INFINITY)
        .sum();
  }

  private void register(MultiGauge gauge, ToDoubleFunction<NodeId> figure) {
    gauge.register(
        peers.stream()
            .map(peer -> MultiGauge.Row.of(Tags.of("peer", peer.toString()), peer, figure))
            .toList());
  }
}
