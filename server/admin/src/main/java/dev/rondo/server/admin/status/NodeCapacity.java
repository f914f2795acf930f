package dev.rondo.server.admin.status;

import com.sun.management.OperatingSystemMXBean;
import dev.rondo.server.admin.capacity.BigKeys;
import dev.rondo.server.admin.capacity.Capacity;
import dev.rondo.server.admin.capacity.CpuUse;
import dev.rondo.server.admin.capacity.LoadMeter;
import dev.rondo.server.admin.limits.MaxMemoryConfig;
import dev.rondo.server.admin.metrics.LoadMetrics;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.StoreStatistics;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Objects;
import java.util.function.IntSupplier;

/** Measures how much of this node is used, for the metrics. Thread-safe. */
public final class NodeCapacity {
  private static final double PERCENT = 100;

  private final Config config;
  private final Store store;
  private final LoadMeter load;
  private final MaxMemoryConfig limits;
  private final CpuUse cpu =
      new CpuUse(
          System::nanoTime,
          ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)::getProcessCpuTime);

  public NodeCapacity(Config config, Store store, LoadMeter load, MaxMemoryConfig limits) {
    this.config = config;
    this.store = store;
    this.load = load;
    this.limits = limits;
  }

  /** Registers the meters of load and capacity. */
  public void bind(BigKeys bigKeys, IntSupplier liveNodes, int replicas, MeterRegistry registry) {
    LoadMetrics.bind(
        new LoadMetrics.Sources(
            load,
            bigKeys,
            this::now,
            liveNodes,
            replicas,
            () -> config.get(MonitoringSettings.CAPACITY_TARGET) / PERCENT),
        registry);
  }

  /** The current utilization. */
  Capacity now() {
    StoreStatistics statistics = store.statistics();
    return new Capacity(disk(statistics), memory(statistics), operations(), maxmemory());
  }

  private double maxmemory() {
    return limits.usage().stream()
        .filter(limit -> limit.maxBytes() > 0)
        .mapToDouble(limit -> share((double) limit.storedBytes() / limit.maxBytes()))
        .max()
        .orElse(0);
  }

  private double disk(StoreStatistics statistics) {
    long free = config.get(StorageSettings.DIR).toFile().getUsableSpace();
    double left = Math.max(0, free - StorageSettings.minFreeDisk(config));
    double data = statistics.diskBytes();
    return left == 0 ? 1 : data / (data + left);
  }

  /**
   * The share of the heap in use after the last garbage collection. Excludes the cache, which
   * always grows to its limit.
   */
  private static double memory(StoreStatistics statistics) {
    long left =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .map(MemoryPoolMXBean::getCollectionUsage)
            .filter(Objects::nonNull)
            .mapToLong(MemoryUsage::getUsed)
            .sum();
    double max = Runtime.getRuntime().maxMemory();
    return share((left - statistics.cacheBytes()) / max);
  }

  private double operations() {
    long bound = config.get(MonitoringSettings.CAPACITY_OPERATIONS);
    return share(bound == 0 ? cpu.cores() / ownCores() : load.load(1).operations() / bound);
  }

  /** To be called every few seconds; returns the share of the node's CPUs that was used since. */
  double sampleCpu() {
    return cpu.sample() / ownCores();
  }

  private double ownCores() {
    int millicores = config.get(MonitoringSettings.CAPACITY_MILLICORES);
    return millicores == 0 ? Runtime.getRuntime().availableProcessors() : millicores / 1000.0;
  }

  private static double share(double value) {
    return Math.clamp(value, 0, 1);
  }
}
