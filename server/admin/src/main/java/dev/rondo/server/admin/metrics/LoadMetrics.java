package dev.rondo.server.admin.metrics;

import dev.rondo.server.admin.capacity.BigKeys;
import dev.rondo.server.admin.capacity.Capacity;
import dev.rondo.server.admin.capacity.LoadMeter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.DoubleSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The meters for finding hot spots and for autoscaling. */
public final class LoadMetrics {
  private static final String USED = "rondo.capacity.used.ratio";
  private static final String USED_HELP = "Utilization of this node by resource, 0 to 1.";

  private LoadMetrics() {}

  /**
   * Where the statistics come from.
   *
   * @param capacity how much of the node is used now
   * @param liveNodes how many nodes the cluster has that can be reached; 1 for a node alone
   * @param replicas N
   * @param target the target utilization, 0 to 1
   */
  public record Sources(
      LoadMeter load,
      BigKeys bigKeys,
      Supplier<Capacity> capacity,
      IntSupplier liveNodes,
      int replicas,
      DoubleSupplier target) {}

  /** Registers the meters. */
  public static void bind(Sources sources, MeterRegistry registry) {
    gauge(
        "rondo.load.operations",
        "Operations on keys a second, mean of about a minute.",
        registry,
        () -> sources.load().load(1).operations());
    gauge(
        "rondo.load.bytes",
        "Bytes of requests and replies about keys a second, mean of about a minute.",
        registry,
        () -> sources.load().load(1).bytes());
    gauge(
        "rondo.load.hottest.slot.operations",
        "Operations a second on the busiest slot.",
        registry,
        () ->
            sources.load().load(1).slots().stream()
                .mapToDouble(LoadMeter.SlotLoad::operations)
                .sum());
    gauge(
        "rondo.load.hottest.key.operations",
        "Upper bound of the operations a second on the hottest key.",
        registry,
        () ->
            sources.load().load(1).keys().stream()
                .mapToDouble(LoadMeter.KeyLoad::operations)
                .sum());
    gauge(
        "rondo.load.biggest.key.bytes",
        "Size of the largest value that was written or found since the start, 0 when none was large.",
        registry,
        () -> sources.bigKeys().largest(1).stream().mapToLong(BigKeys.BigKey::bytes).sum());
    used("disk", Capacity::disk, sources, registry);
    used("memory", Capacity::memory, sources, registry);
    used("maxmemory", Capacity::maxmemory, sources, registry);
    used("operations", Capacity::operations, sources, registry);
    gauge(
        "rondo.capacity.scarcest.ratio",
        "Utilization of the most used resource, 0 to 1; the signal for autoscaling.",
        registry,
        () -> sources.capacity().get().used());
    gauge(
        "rondo.capacity.suggested.nodes",
        "Suggested number of nodes, as estimated by this node.",
        registry,
        () ->
            sources
                .capacity()
                .get()
                .nodes(
                    sources.liveNodes().getAsInt(),
                    sources.replicas(),
                    sources.target().getAsDouble()));
    gauge(
        "rondo.cluster.live.nodes",
        "Nodes of the cluster that this node can reach.",
        registry,
        () -> sources.liveNodes().getAsInt());
  }

  private static void used(
      String resource, ToDoubleFunction<Capacity> share, Sources sources, MeterRegistry registry) {
    Gauge.builder(USED, () -> share.applyAsDouble(sources.capacity().get()))
        .description(USED_HELP)
        .tag("resource", resource)
        .register(registry);
  }

  private static void gauge(
      String name, String description, MeterRegistry registry, DoubleSupplier value) {
    Gauge.builder(name, value::getAsDouble).description(description).register(registry);
  }
}
