package dev.rondo.server.admin.metrics;

import dev.rondo.server.admin.metrics.NodeStats.Clients;
import dev.rondo.storage.store.StoreStatistics;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * A node's statistics as Micrometer meters, and as Prometheus's text. Meters read the statistics
 * when they are scraped; nothing is counted twice. Other parts of the node may put meters of their
 * own into {@link #registry}.
 */
public final class NodeMetrics implements AutoCloseable {
  /**
   * Where the statistics come from.
   *
   * @param server the node's counters
   * @param commands statistics by command
   * @param errors statistics by error
   * @param store asks the store; called once a scrape
   * @param clients counts the clients
   */
  public record Sources(
      ServerStatistics server,
      CommandStatistics commands,
      ErrorStatistics errors,
      Supplier<StoreStatistics> store,
      Supplier<Clients> clients) {}

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics collector = new JvmGcMetrics();
  private final Supplier<StoreStatistics> storeSource;
  private volatile StoreStatistics store;

  /**
   * Registers all meters.
   *
   * @param version this program's version
   */
  public NodeMetrics(Sources sources, String version) {
    this.storeSource = sources.store();
    this.store = storeSource.get();
    Gauge.builder("rondo.build", () -> 1)
        .description("Always 1.")
        .tag("version", version)
        .register(registry);
    bindServer(sources.server());
    bindClients(sources.clients());
    bindStore();
    bindRuntime();
    registry
        .getPrometheusRegistry()
        .register(new CommandCollector(sources.commands(), sources.errors()));
  }

  /** Where other parts register their meters. */
  public MeterRegistry registry() {
    return registry;
  }

  /** All meters in Prometheus's text format, version 0.0.4. Safe to call from several threads. */
  public String scrape() {
    store = storeSource.get();
    return registry.scrape();
  }

  private void bindServer(ServerStatistics statistics) {
    counter(
        "connections.received", "Clients accepted.", statistics, ServerStats::connectionsReceived);
    counter(
        "connections.rejected", "Clients rejected.", statistics, ServerStats::connectionsRejected);
    counter("commands.processed", "Commands that ran.", statistics, ServerStats::commandsProcessed);
    counter("net.input.bytes", "Bytes read from clients.", statistics, ServerStats::inputBytes);
    counter("net.output.bytes", "Bytes written to clients.", statistics, ServerStats::outputBytes);
    counter("keyspace.hits", "Keys that reads found.", statistics, ServerStats::keyspaceHits);
    counter(
        "keyspace.misses",
        "Keys that reads did not find.",
        statistics,
        ServerStats::keyspaceMisses);
    counter(
        "evicted.keys",
        "Keys deleted to keep stored data within its limits.",
        statistics,
        ServerStats::evictedKeys);
    Gauge.builder("rondo.memory.peak.bytes", statistics, s -> s.stats().peakMemoryBytes())
        .description("Peak memory usage.")
        .register(registry);
  }

  private void counter(
      String name,
      String description,
      ServerStatistics statistics,
      ToDoubleFunction<ServerStats> value) {
    FunctionCounter.builder("rondo." + name, statistics, s -> value.applyAsDouble(s.stats()))
        .description(description)
        .register(registry);
  }

  private void bindClients(Supplier<Clients> clients) {
    Gauge.builder("rondo.clients.connected", () -> clients.get().connected())
        .description("Clients connected.")
        .register(registry);
    Gauge.builder("rondo.clients.blocked", () -> clients.get().blocked())
        .description("Clients waiting in a blocking command.")
        .register(registry);
  }

  private void bindStore() {
    storeCounter(
        "cache.hits", "Reads answered from the rows in memory.", StoreStatistics::cacheHits);
    storeCounter("cache.misses", "Reads that went to RocksDB.", StoreStatistics::cacheMisses);
    storeCounter("expired", "Rows removed because they had expired.", StoreStatistics::expiredRows);
    storeCounter("commits", "Batches written.", StoreStatistics::commits);
    storeCounter("commits.rows", "Row changes written.", StoreStatistics::committedRows);
    storeCounter(
        "commits.stalled", "Commits that waited for RocksDB.", StoreStatistics::stalledCommits);
    storeGauge("cache.bytes", "Size of the rows in memory.", StoreStatistics::cacheBytes);
    storeGauge(
        "cache.hit.ratio",
        "Share of the reads since the start that came from memory.",
        StoreStatistics::hitRatio);
    storeGauge("memtable.bytes", "Size of the write buffers.", StoreStatistics::memtableBytes);
    storeGauge(
        "block.cache.bytes", "Size of the block cache in use.", StoreStatistics::blockCacheBytes);
    storeGauge(
        "table.reader.bytes", "Indexes and filters in memory.", StoreStatistics::tableReaderBytes);
    storeGauge(
        "disk.bytes", "Size of the table files and the body log.", StoreStatistics::diskBytes);
    storeGauge(
        "compression.ratio",
        "Plain size of the values in the body log over their stored size.",
        s -> s.compression().ratio());
    storeGauge(
        "compression.dictionaries",
        "Compression dictionaries on the disk.",
        s -> s.compression().dictionaries());
    storeGauge("rows", "Estimate of all rows.", StoreStatistics::estimatedRows);
    storeGauge(
        "tombstones",
        "Deleted and expired keys that are not purged yet.",
        StoreStatistics::tombstones);
    storeGauge(
        "unreadable.rows",
        "Rows found damaged and not replaced yet.",
        StoreStatistics::unreadableRows);
    storeGauge(
        "pending.rows", "Row changes applied and not yet committed.", StoreStatistics::pendingRows);
    storeGauge("writable", "1, or 0 while writes are refused.", s -> s.writable() ? 1 : 0);
  }

  private void storeCounter(
      String name, String description, ToDoubleFunction<StoreStatistics> value) {
    FunctionCounter.builder("rondo.store." + name, this, self -> value.applyAsDouble(self.store))
        .description(description)
        .register(registry);
  }

  private void storeGauge(
      String name, String description, ToDoubleFunction<StoreStatistics> value) {
    Gauge.builder("rondo.store." + name, this, self -> value.applyAsDouble(self.store))
        .description(description)
        .register(registry);
  }

  private void bindRuntime() {
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ClassLoaderMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    collector.bindTo(registry);
  }

  @Override
  public void close() {
    collector.close();
    registry.close();
  }
}
