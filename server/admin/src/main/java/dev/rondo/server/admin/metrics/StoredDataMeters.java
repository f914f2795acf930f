package dev.rondo.server.admin.metrics;

import dev.rondo.server.admin.metrics.NodeStats.StoredData;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;

/** How much data a node holds, and how much it may, as meters. */
public final class StoredDataMeters {
  private StoredDataMeters() {}

  /** Registers the meters. */
  public static void bind(MeterRegistry registry, Supplier<StoredData> stats) {
    Gauge.builder("rondo.data.bytes", () -> stats.get().bytes())
        .description("Size of all keys and their contents, which maxmemory limits.")
        .strongReference(true)
        .register(registry);
    Gauge.builder("rondo.maxmemory.bytes", () -> stats.get().maxmemory())
        .description("The setting maxmemory; 0 for no limit.")
        .strongReference(true)
        .register(registry);
  }
}
