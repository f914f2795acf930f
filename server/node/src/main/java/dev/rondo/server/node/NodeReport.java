package dev.rondo.server.node;

import dev.rondo.server.admin.commands.Checkpoints;
import dev.rondo.server.admin.metrics.KeySample;
import dev.rondo.server.admin.metrics.KeySampler;
import dev.rondo.server.admin.metrics.NodeIdentity;
import dev.rondo.server.admin.metrics.NodeStats;
import dev.rondo.server.admin.metrics.ProcessProbe;
import dev.rondo.server.admin.metrics.ServerStatistics;
import dev.rondo.server.command.scripting.functions.Library;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.edge.net.Listener;
import dev.rondo.server.edge.tls.Tls;
import dev.rondo.storage.store.Store;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Gathers the statistics of a node at one moment, for INFO. Thread-safe. */
final class NodeReport {
  /** How often background work runs, as the field {@code hz} says. */
  private static final int HZ = 10;

  private final NodeParts parts;
  private final Config config;
  private final Store store;
  private final ServerStatistics server;
  private final Supplier<@Nullable InetSocketAddress> address;
  private final ProcessProbe process = new ProcessProbe(Listener::directMemoryBytes);
  private final KeySampler keySamples;
  private final long startedMillis;

  /** How many samples were taken; only the sampling thread uses it. */
  private long samples;

  NodeReport(NodeParts parts, Supplier<@Nullable InetSocketAddress> address) {
    this.parts = parts;
    this.config = parts.base().config();
    this.store = parts.base().store();
    this.server = parts.metrics().server();
    this.address = address;
    this.keySamples =
        new KeySampler(
            parts.base().store(), config.get(StorageSettings.DATABASES), parts.base().clock());
    this.startedMillis = parts.base().clock().millis();
  }

  /** To be called ten times a second: takes the samples that rates and peaks come from. */
  void sample() {
    parts.metrics().load().tick();
    server.sampleRates();
    keySamples.tick();
    // only once a second, because measuring the memory of the process and store is expensive
    if (samples++ % HZ == 0) {
      server.sampleMemory(
          process.usedBytes() + NodeStats.rocksBytes(store.statistics()),
          parts.base().clock().millis());
    }
  }

  /** The statistics now. */
  NodeStats stats() {
    Tls tls = parts.base().tls();
    return new NodeStats(
        NodeIdentity.of(
            config,
            address.get(),
            new NetworkConfig(config).eventLoops(),
            startedMillis,
            store.actor()),
        ChronoUnit.MICROS.between(Instant.EPOCH, parts.base().clock().instant()),
        parts.clients().stats(),
        new NodeStats.Limits(config.get(NetworkSettings.MAXCLIENTS), HZ, parts.redisVersion()),
        parts.dataLimits().stats(),
        process.stats(),
        server.stats(),
        store.statistics(),
        saves(),
        scripts(),
        parts.metrics().commands().stats(),
        parts.metrics().errors().stats(),
        parts.clients().users().log().counts(),
        config.get(MonitoringSettings.LATENCY_TRACKING)
            ? config.get(MonitoringSettings.LATENCY_TRACKING_INFO_PERCENTILES)
            : null,
        databases(),
        eventLoops(),
        tls == null ? null : tls.report());
  }

  private List<NodeStats.EventLoop> eventLoops() {
    long[] clients = new long[new NetworkConfig(config).eventLoops()];
    parts.clients().sessions().all().forEach(each -> clients[each.connection().eventLoop()]++);
    return IntStream.range(0, clients.length)
        .mapToObj(i -> new NodeStats.EventLoop(clients[i], server.reads(i), server.writes(i)))
        .toList();
  }

  private NodeStats.Saves saves() {
    Checkpoints checkpoints = parts.snapshots().checkpoints();
    Checkpoints.Status status = checkpoints.status();
    Checkpoints.LogRewrites rewrites = checkpoints.logRewrites();
    return new NodeStats.Saves(
        status.inProgress(),
        status.lastSavedMillis(),
        status.lastSucceeded(),
        status.lastTookMillis(),
        status.startedMillis(),
        status.saves(),
        status.failuresInARow(),
        checkpoints.unsavedChanges(),
        rewrites.inProgress(),
        rewrites.count(),
        rewrites.failuresInARow());
  }

  private NodeStats.Scripts scripts() {
    List<Library> libraries = parts.base().data().libraries().all();
    return new NodeStats.Scripts(
        parts.scripts().size(),
        parts.scripts().bytes(),
        libraries.size(),
        libraries.stream().mapToLong(library -> library.functions().size()).sum(),
        libraries.stream().mapToLong(library -> library.body().length).sum());
  }

  private List<NodeStats.Database> databases() {
    Store store = parts.base().store();
    List<NodeStats.Database> databases = new ArrayList<>();
    for (int i = 0; i < config.get(StorageSettings.DATABASES); i++) {
      long keys = store.size(i);
      if (keys > 0) {
        KeySample sample = keySamples.of(i);
        databases.add(
            new NodeStats.Database(
                i, keys, store.sizeWithExpiry(i), sample.averageTtlMillis(), sample));
      }
    }
    return databases;
  }
}
