package dev.rondo.server.admin.metrics;

import dev.rondo.cluster.repair.antientropy.RepairStatus;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Statistics of anti-entropy as meters. */
public final class RepairMeters {
  private final MeterRegistry registry;
  private final Supplier<RepairStatus> status;

  private RepairMeters(MeterRegistry registry, Supplier<RepairStatus> status) {
    this.registry = registry;
    this.status = status;
  }

  /** Registers the meters of a node that is a member of a cluster. */
  public static void bind(MeterRegistry registry, Supplier<RepairStatus> status) {
    RepairMeters meters = new RepairMeters(registry, status);
    meters.counter(
        "differences", "Keys of which a replica had another version.", RepairStatus::differences);
    meters.counter("mended", "Differing keys that were repaired.", RepairStatus::repaired);
    meters.counter("failures", "Comparisons that were not answered.", RepairStatus::failures);
    meters.counter(
        "bytes", "Bytes that comparing and repairing replicas moved.", RepairStatus::bytes);
    meters.counter(
        "purged", "Tombstones purged after all replicas had them.", RepairStatus::purged);
    meters.counter("passes", "Completed anti-entropy passes.", RepairStatus::passes);
    meters.gauge("slots.done", "Slots compared in this pass.", RepairStatus::slotsDone);
    meters.gauge("slots", "Slots of this pass; 0 between passes.", RepairStatus::slots);
    meters.gauge(
        "last.pass.seconds",
        "When the last pass ended, since 1970; 0 for never.",
        now -> now.lastPassMillis() / 1000.0);
  }

  private void counter(String name, String description, ToDoubleFunction<RepairStatus> figure) {
    FunctionCounter.builder("rondo.repair." + name, status, s -> figure.applyAsDouble(s.get()))
        .description(description)
        .register(registry);
  }

  private void gauge(String name, String description, ToDoubleFunction<RepairStatus> figure) {
    Gauge.builder("rondo.repair." + name, () -> figure.applyAsDouble(status.get()))
        .description(description)
        .strongReference(true)
        .register(registry);
  }
}
