package dev.rondo.server.node;

import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.time.ClusterClock;
import dev.rondo.server.admin.limits.MaxMemoryConfig;
import dev.rondo.server.admin.metrics.ProcessProbe;
import dev.rondo.server.audit.AuditFiles;
import dev.rondo.server.audit.AuditLog;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MemoryPlan;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.ProcessSettings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.server.edge.net.ClientLimit;
import dev.rondo.server.edge.net.EventLoops;
import dev.rondo.server.edge.tls.Tls;
import dev.rondo.server.process.Resources;
import dev.rondo.server.process.Threads;
import dev.rondo.storage.engine.DiskStore;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What all parts of a node build on: settings, time, data and threads.
 *
 * @param clock the machine's time, or in a cluster the time that the members agree on
 * @param tls null if nothing is encrypted
 * @param background one thread for work that must not delay an event loop
 * @param largeValues one thread that copies and restores large collections
 * @param resources closes what the parts open
 */
record NodeBase(
    Config config,
    MemoryPlan memory,
    ClientLimit clientLimit,
    InstantSource clock,
    NodeData data,
    AuditLog audit,
    @Nullable Tls tls,
    Executor background,
    Executor largeValues,
    EventLoops loops,
    Resources resources) {
  private static final Logger LOG = LoggerFactory.getLogger(NodeBase.class);

  /** Checks the settings against the machine, opens the data and starts the threads. */
  static NodeBase open(Config config, InstantSource machine, Resources resources) {
    MemoryPlan memory =
        MemoryPlan.of(config, ProcessProbe.machineBytes())
            .withinHeap(Runtime.getRuntime().maxMemory());
    // validates the limits before anything is opened
    var _ = MaxMemoryConfig.limits(config);
    if (memory.nodeBytes() > ProcessProbe.machineBytes()) {
      LOG.warn(
          "node-memory is {} MB, more than the machine or container has: the system may kill the node",
          memory.nodeBytes() >> 20);
    }

    boolean isCluster = ClusterSettings.isCluster(config);
    ClientLimit clientLimit = ClientLimit.enforce(config, ProcessProbe.maxOpenFiles(), isCluster);

    InstantSource clock = isCluster ? new ClusterClock(machine, System::nanoTime) : machine;
    NodeData data = NodeData.open(config, memory, clock, resources);
    return new NodeBase(
        config,
        memory,
        clientLimit,
        clock,
        data,
        auditLog(config, clock, resources),
        TlsSettings.isUsed(config) ? resources.add(Tls.open(config, clock), Tls::close) : null,
        resources.add(
            Executors.newSingleThreadExecutor(task -> new Thread(task, "rondo-background")),
            ExecutorService::shutdown),
        resources.add(
            Executors.newSingleThreadExecutor(task -> new Thread(task, "rondo-large-values")),
            Threads::stop),
        resources.add(
            new EventLoops(
                new NetworkConfig(config).eventLoops(),
                data.store(),
                () ->
                    isCluster
                        ? TimeUnit.MICROSECONDS.toNanos(config.get(ClusterSettings.POLL_INTERVAL))
                        : 0,
                () -> config.get(NetworkSettings.IO_THREADS_BUSY_PERCENT) / 100.0,
                System::nanoTime),
            EventLoops::close),
        resources);
  }

  private static AuditLog auditLog(Config config, InstantSource clock, Resources resources) {
    Path directory = ProcessSettings.file(config, MonitoringSettings.AUDIT_LOG_DIR);
    if (directory == null) {
      return AuditLog.NONE;
    }
    ScheduledThreadPoolExecutor thread =
        new ScheduledThreadPoolExecutor(
            1, task -> new Thread(task, "rondo-audit"), new ThreadPoolExecutor.DiscardPolicy());
    AuditFiles files =
        resources.add(
            new AuditFiles(
                directory,
                config.get(MonitoringSettings.AUDIT_LOG_MAX_SIZE),
                config.get(MonitoringSettings.AUDIT_LOG_KEEP),
                clock,
                (task, millis) -> {
                  var _ = thread.schedule(task, millis, TimeUnit.MILLISECONDS);
                }),
            AuditFiles::close);
    resources.add(thread, Threads::await);
    return files;
  }

  DiskStore store() {
    return data.store();
  }

  Replica replica() {
    return data.replica();
  }

  /** The data directory. */
  Path directory() {
    return config.get(StorageSettings.DIR).toAbsolutePath();
  }
}
