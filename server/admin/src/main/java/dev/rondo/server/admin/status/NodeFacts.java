package dev.rondo.server.admin.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.undo.RetainedFlush;
import dev.rondo.server.acl.Users;
import dev.rondo.server.admin.backup.LastBackup;
import dev.rondo.server.admin.backup.Repository;
import dev.rondo.server.admin.clustermetadata.FlushEvents;
import dev.rondo.server.admin.clustermetadata.SharedSettings;
import dev.rondo.server.admin.doctor.Facts;
import dev.rondo.server.admin.doctor.FlushReport;
import dev.rondo.server.admin.doctor.History;
import dev.rondo.server.admin.limits.MaxMemoryConfig;
import dev.rondo.server.admin.metrics.NodeStats;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MemoryPlan;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.Settings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.config.ThreadPlan;
import dev.rondo.server.config.Version;
import dev.rondo.server.edge.tls.Tls;
import dev.rondo.server.edge.tls.TlsReport;
import dev.rondo.server.keyspace.eviction.MaxMemory;
import dev.rondo.server.session.Sessions;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.background.JobAccount;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.store.StoreStatistics;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gathers this node's {@link Facts}. Thread-safe; it asks the disk, so not for event loops. */
public final class NodeFacts implements Supplier<Facts> {
  /**
   * Clients or a restore would notice a difference in these. Capacities, such as memory, may
   * differ.
   */
  private static final List<String> SAME_EVERYWHERE =
      List.of(
          "appendfsync",
          "backup-recipients",
          "cluster-as-one-server",
          "cluster-replicas",
          "consistency-pattern",
          "consistency-read",
          "consistency-user",
          "consistency-write",
          "databases",
          "flush-undo-time",
          "maxmemory-pattern",
          "maxmemory-policy",
          "min-replicas-to-write",
          "proto-max-bulk-len",
          "readonly-reads-one",
          "reported-redis-version",
          "sentinel-master-names",
          "sloppy-quorum");

  private static final int SECRETS_DIGITS = 6;

  /** The parts of the node that the facts describe; the keyspace has only this node's copies. */
  public record Sources(
      Config config,
      MemoryPlan memory,
      DiskStore store,
      Keyspace keyspace,
      @Nullable Tls tls,
      ClusterView clusterView,
      Supplier<Facts.Pod> pod,
      Sessions sessions,
      Users users,
      CommandMetrics metrics,
      MaxMemoryConfig dataLimits,
      LastBackup lastBackup,
      Supplier<List<String>> outdatedUsers,
      SharedSettings settings,
      FlushEvents flushes) {}

  private final Sources parts;
  private final Config config;
  private final DiskStore store;
  private final LoadHistory history;
  private final BooleanSupplier isStopping;
  private final long startedNanos = System.nanoTime();

  public NodeFacts(Sources parts, LoadHistory history, BooleanSupplier isStopping) {
    this.parts = parts;
    this.config = parts.config();
    this.store = parts.store();
    this.history = history;
    this.isStopping = isStopping;
  }

  @Override
  public Facts get() {
    ClusterView clusterView = parts.clusterView();
    return new Facts(
        Version.TEXT,
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos),
        clusterView.isCaughtUp() && !isStopping.getAsBoolean(),
        IntStream.range(0, config.get(StorageSettings.DATABASES))
            .mapToLong(parts.keyspace()::size)
            .sum(),
        parts.sessions().count(),
        disk(),
        memory(),
        clusterView.hints(),
        parts.dataLimits().usage(),
        config.get(NetworkSettings.MAXCLIENTS).longValue(),
        config.get(ClusterSettings.STATEFUL_SET) ? parts.pod().get() : null,
        clusterView.leases(),
        clusterView.repair(),
        clusterView.move(),
        certificateExpiresMillis(),
        parts.lastBackup().millis(),
        TimeUnit.SECONDS.toMillis(config.get(StorageSettings.BACKUP_MAX_AGE)),
        lacksRecipients() ? true : null,
        false,
        isRotatingSecret() ? true : null,
        hasLoneSeed() ? true : null,
        Optional.of(parts.outdatedUsers().get()).filter(names -> !names.isEmpty()).orElse(null),
        unlessZero(StorageSettings.minReplicas(config)),
        clusterView.recovery(),
        clusterView.openTransaction(),
        clusterView.doubts(),
        parts
            .metrics()
            .spreadScripts()
            .busiest()
            .map(most -> new Facts.SpreadScript(most.name(), most.inAMinute()))
            .orElse(null),
        flushes(),
        background(),
        advisedIoThreads(),
        isRotatingSecret() ? null : secrets(), // the nodes salt it with different secrets
        settings());
  }

  private @Nullable List<FlushReport> flushes() {
    List<FlushReport> all = RetainedFlush.in(store).stream().map(parts.flushes()::report).toList();
    return all.isEmpty() ? null : all;
  }

  private @Nullable Long advisedIoThreads() {
    OptionalInt advised = ThreadPlan.advisedLoops(Runtime.getRuntime().availableProcessors());
    boolean isSet = config.get(NetworkSettings.IO_THREADS) > 0;
    return isSet || advised.isEmpty() ? null : Long.valueOf(advised.getAsInt());
  }

  private Facts.Background background() {
    List<Facts.JobUsage> jobs = new ArrayList<>();
    for (BackgroundJob job : BackgroundJob.values()) {
      JobAccount.Usage usage = store.budget().of(job).usage();
      jobs.add(
          new Facts.JobUsage(
              job.label(),
              TimeUnit.NANOSECONDS.toMillis(usage.spentNanos()),
              TimeUnit.NANOSECONDS.toMillis(usage.waitedNanos()),
              usage.waitingSteps() > 0,
              usage.isStarved()));
    }
    return new Facts.Background(Math.round(100 * store.budget().cpus()), jobs);
  }

  private Facts.Disk disk() {
    StoreStatistics statistics = store.statistics();
    return new Facts.Disk(
        statistics.diskBytes(),
        config.get(StorageSettings.DIR).toAbsolutePath().toFile().getUsableSpace(),
        StorageSettings.minFreeDisk(config),
        store.isDiskFull(),
        statistics.writable(),
        Math.round(100 * statistics.compression().ratio()),
        config.get(StorageSettings.COMPRESSION) ? statistics.compression().savedBytes() : null);
  }

  private Facts.Memory memory() {
    NodeStats.StoredData data = parts.dataLimits().stats();
    MemoryPlan plan = parts.memory();
    MaxMemory limits = parts.dataLimits().maxMemory();
    boolean refuses = data.isLimitInForce() && !limits.mayEvictAny();
    double ratio = store.compression().stats().overallRatio(data.bytes());
    return new Facts.Memory(
        data.bytes(),
        (long) (plan.rowBytes() * ratio) + plan.blockCacheBytes(),
        refuses ? data.maxmemory() : 0,
        history.lastMinute(History.Sample::reads),
        history.lastMinute(History.Sample::diskReads),
        unlessZero(parts.dataLimits().fullDatabases()));
  }

  private static @Nullable Long unlessZero(long number) {
    return number == 0 ? null : number;
  }

  private @Nullable Long certificateExpiresMillis() {
    Tls tls = parts.tls();
    if (tls == null) {
      return null;
    }
    TlsReport report = tls.report();
    return Stream.concat(
            Stream.of(report.server(), report.client()), Stream.ofNullable(report.authority()))
        .mapToLong(certificate -> certificate.expiry().toEpochMilli())
        .min()
        .orElseThrow();
  }

  private Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String name : SAME_EVERYWHERE) {
      settings.put(name, config.format(name).orElseThrow());
    }
    for (String name : parts.settings().values().keySet()) {
      Settings.find(name)
          .filter(setting -> !setting.isSecret())
          .flatMap(_ -> config.format(name))
          .ifPresent(value -> settings.put(name, value));
    }
    settings.put(
        "requirepass", parts.users().defaultAccount().needsNoPassword() ? "not set" : "set");
    return settings;
  }

  private boolean lacksRecipients() {
    return Repository.isUrl(config.get(StorageSettings.BACKUP_DIR))
        && config.get(StorageSettings.BACKUP_RECIPIENTS).isBlank();
  }

  private boolean hasLoneSeed() {
    return ClusterSettings.isCluster(config)
        && (config.get(ClusterSettings.SEEDS).size() <= 1
            || !config.get(ClusterSettings.BOOTSTRAP_QUORUM));
  }

  private boolean isRotatingSecret() {
    return !config.get(ClusterSettings.PREVIOUS_SECRET).isEmpty();
  }

  /** Too short to confirm a guess of a good password. */
  private String secrets() {
    List<String> all = new ArrayList<>(List.of(config.get(ClusterSettings.SECRET)));
    parts.users().all().forEach(user -> all.add(user.name() + " " + user.rules()));
    return UUID.nameUUIDFromBytes(all.toString().getBytes(UTF_8))
        .toString()
        .substring(0, SECRETS_DIGITS);
  }
}
