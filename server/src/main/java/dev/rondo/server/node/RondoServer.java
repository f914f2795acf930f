package dev.rondo.server.node;

import dev.rondo.server.config.Version;
import dev.rondo.cluster.replica.ClockPruning;
import dev.rondo.cluster.replica.Deletions;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.replica.PutListener;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.clock.ClusterClock;
import dev.rondo.cluster.netty.Encryption;
import dev.rondo.server.acl.SharedUsers;
import dev.rondo.server.acl.Sharing;
import dev.rondo.server.backup.BackupWriter;
import dev.rondo.server.backup.Manifest;
import dev.rondo.server.backup.NodeBackups;
import dev.rondo.server.blocking.BlockedClients;
import dev.rondo.server.command.AccessControl;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Dispatcher;
import dev.rondo.server.command.admin.Checkpoints;
import dev.rondo.server.command.admin.SharedSettings;
import dev.rondo.server.command.cluster.ClusterReport;
import dev.rondo.server.command.connection.ClientLine;
import dev.rondo.server.command.pubsub.Broadcast;
import dev.rondo.server.command.scripting.ScriptingCommands;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.MemoryPlan;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.ProcessSettings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.server.events.ExpiryTellers;
import dev.rondo.server.events.KeyspaceNotifications;
import dev.rondo.server.events.RemoteSubscribers;
import dev.rondo.server.eviction.MaxMemory;
import dev.rondo.server.functions.Libraries;
import dev.rondo.server.functions.Library;
import dev.rondo.server.load.BigKeys;
import dev.rondo.server.metrics.AdminServer;
import dev.rondo.server.metrics.ClusterMeters;
import dev.rondo.server.metrics.NodeMetrics;
import dev.rondo.server.metrics.ProcessProbe;
import dev.rondo.server.metrics.RedisCompatibility;
import dev.rondo.server.metrics.RepairMeters;
import dev.rondo.server.metrics.StoredDataMeters;
import dev.rondo.server.metrics.TlsMeters;
import dev.rondo.server.net.BindAddress;
import dev.rondo.server.net.CommandSender;
import dev.rondo.server.net.EventLoops;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.NetworkContext;
import dev.rondo.server.net.NetworkMemory;
import dev.rondo.server.net.PayloadPool;
import dev.rondo.server.net.WaitingMemory;
import dev.rondo.server.rdb.FunctionPayload;
import dev.rondo.server.routing.RemoteTracking;
import dev.rondo.server.script.Lanes;
import dev.rondo.server.script.ScriptCache;
import dev.rondo.server.script.ScriptTransactions;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Monitors;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.server.shared.Exchange;
import dev.rondo.server.tls.Tls;
import dev.rondo.server.tracking.TrackedKeys;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.rocksdb.RocksExtras;
import dev.rondo.storage.rocksdb.RocksStore;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running node: the one place where the parts are made and wired together. */
public final class RondoServer {
  private static final Logger LOG = LoggerFactory.getLogger(RondoServer.class);

  /** How long news of a key may be lost in a cluster before who waits for it looks by himself. */
  private static final long REPEAT_MILLIS = 1000;

  /** How long after its answer a write may reach a replica that is well: a request's timeout. */
  private static final long LATE_NANOS = 2_000_000_000;

  private static final String CHECKPOINTS = "checkpoints";
  private static final String BACKUP_STAGING = "backup.unfinished";

  private final RocksStore store;
  private final EventLoops loops;
  private final @Nullable ClusterMember member;
  private final ThreadScheduler blockingTimer;
  private final @Nullable Tls tls;
  private final Listener listener;
  private final Housekeeping housekeeping;
  private final ExecutorService background;
  private final ExecutorService backupThread;
  private final Lanes scripts;
  private final NodeMetrics meters;
  private final @Nullable AdminServer adminPages;
  private final @Nullable InetSocketAddress address;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CountDownLatch stopped = new CountDownLatch(1);

  /**
   * Starts a node: opens its data directory and listens.
   *
   * @throws dev.rondo.storage.StoreException when the directory cannot be used
   * @throws IOException when an address it shall listen on cannot be had
   */
  public static RondoServer start(Config config) throws IOException {
    MemoryPlan memory =
        MemoryPlan.of(config, ProcessProbe.machineBytes())
            .withinHeap(Runtime.getRuntime().maxMemory());
    // a mistake is found before anything is opened
    var unused = MaxMemoryConfig.limits(config);
    if (memory.nodeBytes() > ProcessProbe.machineBytes()) {
      LOG.warn(
          "node-memory is {} MB, more than the machine or container has: the system may kill the node",
          memory.nodeBytes() >> 20);
    }
    ExpiredKeys expired = new ExpiredKeys();
    InstantSource machine = InstantSource.system();
    ClusterClock clock =
        ClusterSettings.isCluster(config) ? new ClusterClock(machine, System::nanoTime) : null;
    RocksStore store = openStore(config, memory, expired, clock == null ? machine : clock);
    try {
      return new RondoServer(config, memory, store, expired, clock);
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static RocksStore openStore(
      Config config, MemoryPlan memory, ExpiredKeys expired, InstantSource clock) {
    StoreSettings settings =
        new StoreSettings(
            config.get(StorageSettings.DIR).toAbsolutePath(),
            config.get(StorageSettings.DATABASES),
            config.get(StorageSettings.APPENDFSYNC),
            memory.entryCacheBytes(),
            memory.blockCacheBytes(),
            config.get(StorageSettings.MIN_FREE_DISK),
            config.get(StorageSettings.READ_THREADS));
    boolean alone = !ClusterSettings.isCluster(config);
    // in a cluster what has expired stays as a tombstone until all replicas have it
    RocksExtras extras = new RocksExtras((key, entry) -> alone, expired);
    RocksStore store = RocksStore.open(settings, clock, new SecureRandom(), extras);
    store.pauseExpiry(!alone); // until the nodes agree on the time
    UnpackedLibraries.delete();
    config.onChange(StorageSettings.APPENDFSYNC, store::setFsync);
    return store;
  }

  /**
   * @param clusterClock the time that a member of a cluster goes by; null for a node alone
   */
  private RondoServer(
      Config config,
      MemoryPlan memory,
      RocksStore store,
      ExpiredKeys expired,
      @Nullable ClusterClock clusterClock)
      throws IOException {
    this.store = store;
    InstantSource clock = clusterClock == null ? InstantSource.system() : clusterClock;
    long startedMillis = clock.millis();
    this.tls = TlsSettings.isUsed(config) ? Tls.open(config, clock) : null;
    Sessions sessions = new Sessions();
    Monitors monitors = new Monitors(clock);
    Subscriptions subscriptions = new Subscriptions();
    ClientPause pause = new ClientPause(clock);
    CommandMetrics metrics = CommandMetrics.of(config, clock, System::nanoTime);
    this.background =
        Executors.newSingleThreadExecutor(task -> new Thread(task, "rondo-background"));
    this.backupThread = Executors.newSingleThreadExecutor(task -> new Thread(task, "rondo-backup"));
    this.housekeeping =
        new Housekeeping(sessions, pause, clock, () -> config.get(NetworkSettings.TIMEOUT));
    NetworkConfig limits = new NetworkConfig(config);
    this.loops = new EventLoops(limits.eventLoops());
    boolean alone = clusterClock == null;
    ClientLimit.enforce(config, ProcessProbe.maxOpenFiles(), !alone);
    Replica replica =
        new Replica(
            store,
            clock,
            new HybridClock(clock),
            alone ? Deletions.PURGE : Deletions.KEEP_TOMBSTONE,
            new ClockPruning(
                config.get(ClusterSettings.CLOCK_MAX_ACTORS),
                config.get(ClusterSettings.CLOCK_PRUNE_AGE) * 1000L));
    Libraries libraries =
        new Libraries(
            WholeFile.libraries(config.get(StorageSettings.DIR)),
            replica::nextHybridTime,
            store.actor());
    UsersConfig users = new UsersConfig(config, clock);
    SharedUsers sharedUsers =
        new SharedUsers(
            users.users(),
            WholeFile.users(config.get(StorageSettings.DIR)),
            replica::nextHybridTime,
            store.actor(),
            background);
    this.member =
        clusterClock == null
            ? null
            : openMember(config, replica, libraries, sharedUsers, clusterClock);
    Sharing userSharing = member == null ? Sharing.NONE : sharedUsers.sharing(member.users());
    this.blockingTimer = new ThreadScheduler("rondo-blocking");
    BlockedClients blocked =
        new BlockedClients(blockingTimer, System::nanoTime, alone ? 0 : REPEAT_MILLIS);
    TrackedKeys tracked =
        new TrackedKeys(
            sessions,
            () -> config.get(NetworkSettings.TRACKING_TABLE_MAX_KEYS),
            System::nanoTime,
            alone ? 0 : LATE_NANOS);
    config.onChange(
        NetworkSettings.TRACKING_TABLE_MAX_KEYS, most -> background.execute(tracked::makeRoom));
    BigKeys bigKeys = new BigKeys();
    PutListener clientsHere = PutListener.both(bigKeys, PutListener.both(blocked, tracked));
    RemoteTracking remoteTracking = member == null ? null : member.remoteTracking(tracked);
    if (member == null || remoteTracking == null) {
      replica.listener(clientsHere);
    } else {
      tracked.others(remoteTracking::begin);
      PutListener ofOthers = PutListener.both(member.awaited(), remoteTracking);
      replica.listener(PutListener.both(clientsHere, ofOthers));
    }
    if (member != null) {
      blocked.whenAwaited(member.remoteKeys(blocked::isAwaited, blocked::wake)::awaited);
    }
    KeyspaceNotifications notifications =
        new KeyspaceNotifications(
            subscriptions,
            member == null ? RemoteSubscribers.NONE : member.eventsToOthers(),
            member == null ? ExpiryTellers.ALONE : member.expiryTellers());
    notifications.choose(config.get(MonitoringSettings.NOTIFY_KEYSPACE_EVENTS));
    config.onChange(MonitoringSettings.NOTIFY_KEYSPACE_EVENTS, notifications::choose);
    replica.events(notifications);
    expired.tell(
        (key, ended) -> {
          notifications.expired(key, ended);
          bigKeys.removed(key);
          tracked.changed(key, 0);
          if (remoteTracking != null) {
            remoteTracking.changed(key, 0);
          }
        });
    Keyspace keyspace = member == null ? replica : member.keyspace();
    MaxMemoryConfig dataLimits =
        new MaxMemoryConfig(
            config,
            store,
            keyspace,
            member == null ? slot -> true : member::coordinates,
            pause,
            metrics.server(),
            WholeFile.maxmemory(config.get(StorageSettings.DIR)),
            clock);
    MaxMemory maxMemory = dataLimits.maxMemory();
    Checkpoints checkpoints =
        new Checkpoints(
            config.get(StorageSettings.DIR).toAbsolutePath().resolve(CHECKPOINTS),
            store::checkpoint,
            clock,
            background);
    NodeBackups backups =
        new NodeBackups(
            config.get(StorageSettings.BACKUP_DIR),
            new BackupWriter(
                config.get(StorageSettings.DIR).toAbsolutePath().resolve(BACKUP_STAGING),
                store::checkpoint,
                () -> FunctionPayload.dump(libraries.all().stream().map(Library::body).toList()),
                clock),
            () -> backupOrigin(config),
            backupThread);
    NodeReport report =
        new NodeReport(
            () -> Identity.of(config, address(), limits.eventLoops(), startedMillis, store.actor()),
            config,
            store,
            dataLimits::figures,
            replica,
            sessions,
            tracked,
            subscriptions,
            pause,
            blocked,
            metrics,
            users.log(),
            checkpoints,
            new ProcessProbe(Listener::directMemoryBytes),
            () -> tls == null ? null : tls.report(),
            clock);
    this.scripts =
        new Lanes(
            memory.scriptThreads(),
            RedisCompatibility.VERSION,
            System::nanoTime,
            () -> config.get(MonitoringSettings.BUSY_REPLY_THRESHOLD));
    WaitingMemory waiting = new WaitingMemory(memory.waitingBytes());
    CommandTable table =
        new CommandTable(
            new CommandCatalog(
                    config,
                    store,
                    sessions,
                    tracked,
                    monitors,
                    subscriptions,
                    member == null ? Broadcast.NOBODY : member.broadcast(),
                    pause,
                    blocked::unblock,
                    users,
                    userSharing,
                    metrics,
                    new HistoryOfKeys(store, maxMemory),
                    checkpoints,
                    backups,
                    bigKeys,
                    () -> member == null ? null : member.ring(),
                    report::figures,
                    housekeeping::after,
                    new Background(background),
                    this::shutdownSoon,
                    clock,
                    member == null ? null : member::report,
                    new ScriptingCommands(
                        scripts,
                        new ScriptTransactions(
                            scripts, replica, memory.interpreterBytes(), waiting::hold),
                        new ScriptCache(),
                        libraries,
                        member == null ? Exchange.ALONE : member.libraries(),
                        subscriptions,
                        member != null,
                        () -> member != null && !member.keepsTogether()),
                    member == null ? null : member.ringChanges(),
                    member == null ? null : member.repair(),
                    dataLimits.confirmedBy(
                        member == null ? SharedSettings.NONE : member::settingsChanged, background),
                    new CommandSender(loops))
                .rows(),
            config.get(NetworkSettings.RENAME_COMMAND));
    AccessControl access =
        new AccessControl(users.log(), session -> ClientLine.of(session, clock.millis()));
    ConsistencyConfig policy = new ConsistencyConfig(config, keyspace.replicas());
    Dispatcher dispatcher =
        new Dispatcher(
            table,
            keyspace,
            metrics,
            monitors,
            pause,
            clock,
            System::nanoTime,
            policy::now,
            member == null ? null : member.routing(),
            blocked,
            maxMemory,
            access);
    NetworkContext network =
        new NetworkContext(
            dispatcher,
            sessions,
            monitors,
            subscriptions,
            session -> {
              blocked.disconnected(session);
              tracked.disable(session);
            },
            pause,
            new CountedTraffic(metrics.server()),
            new PayloadPool(memory.payloadBytes()),
            // half of it, since buffers are not full
            new NetworkMemory(memory.directBytes() / 2),
            waiting,
            limits::requestLimits,
            limits::pushLimit,
            users.users().defaultAccount(),
            (session, name) ->
                dispatcher.access().certified(session, name, users.users().find(name)),
            clock);
    this.listener =
        new Listener(
            network,
            store,
            loops,
            () -> config.get(NetworkSettings.MAXCLIENTS),
            () ->
                config.get(NetworkSettings.PROTECTED_MODE)
                    && users.users().defaultAccount().needsNoPassword(),
            () -> config.get(NetworkSettings.TCP_KEEPALIVE));
    this.meters =
        new NodeMetrics(
            new NodeMetrics.Sources(
                metrics.server(),
                metrics.commands(),
                metrics.errors(),
                store::statistics,
                report::clients),
            Version.TEXT);
    StoredDataMeters.bind(meters.registry(), dataLimits::figures);
    if (member != null) {
      RepairMeters.bind(meters.registry(), member.repair().status());
      ClusterMeters.bind(meters.registry(), member::clockOffsetMillis, member::leases);
    }
    if (tls != null) {
      TlsMeters.bind(meters.registry(), tls::report);
    }
    new NodeCapacity(config, store, metrics.load())
        .bind(bigKeys, member == null ? null : member::report, meters.registry());
    try {
      users.start(table, sessions, member == null ? null : sharedUsers, userSharing);
      Path unixSocket = ProcessSettings.file(config, NetworkSettings.UNIXSOCKET);
      if (unixSocket != null) {
        listener.listenUnix(
            unixSocket,
            config.get(NetworkSettings.UNIXSOCKETPERM),
            config.get(NetworkSettings.TCP_BACKLOG));
      }
      InetSocketAddress encrypted =
          tls == null || config.get(TlsSettings.PORT) == 0
              ? null
              : listen(config, config.get(TlsSettings.PORT), tls);
      this.address =
          config.get(NetworkSettings.PORT) == 0 && (unixSocket != null || encrypted != null)
              ? encrypted
              : listen(config, config.get(NetworkSettings.PORT), null);
      this.adminPages = startAdminPages(config);
      if (member != null && remoteTracking != null) {
        CommandTable ofNodes = table.withOwnNames();
        member.start(
            onKeyspace ->
                new Dispatcher(
                    ofNodes,
                    onKeyspace,
                    metrics,
                    monitors,
                    pause,
                    clock,
                    System::nanoTime,
                    policy::now,
                    null,
                    null,
                    maxMemory,
                    access),
            pause,
            subscriptions,
            notifications,
            remoteTracking,
            limits::requestLimits);
      }
    } catch (IOException | RuntimeException e) {
      listener.close();
      scripts.close();
      closeCluster();
      background.shutdownNow();
      backupThread.shutdownNow();
      housekeeping.close();
      blockingTimer.close();
      meters.close();
      throw e;
    }
    if (tls != null) {
      tls.start();
    }
    housekeeping.start(
        () -> {
          report.sample();
          maxMemory.tick();
        });
  }

  private ClusterMember openMember(
      Config config, Replica replica, Libraries libraries, SharedUsers users, ClusterClock clock)
      throws IOException {
    try {
      return new ClusterMember(
          config,
          store,
          replica,
          libraries,
          users,
          background,
          loops,
          tls == null ? Encryption.NONE : tls.betweenNodes(),
          clock);
    } catch (IOException | RuntimeException e) {
      housekeeping.close();
      background.shutdownNow();
      backupThread.shutdownNow();
      loops.close();
      throw e;
    }
  }

  /** Who this node is in its backups, as of now. */
  private Manifest.Origin backupOrigin(Config config) {
    String self = Manifest.nodeId(store.actor());
    ClusterReport report = member == null ? null : member.report();
    return report == null || report.epoch() == 0
        ? new Manifest.Origin("", self, 0, 1, List.of(self))
        : new Manifest.Origin(
            config.get(ClusterSettings.NAME),
            self,
            report.epoch(),
            config.get(ClusterSettings.REPLICAS),
            report.ringNodes().stream().map(id -> Manifest.nodeId(id.actor())).toList());
  }

  private void closeCluster() {
    if (member != null) {
      member.close();
    }
    loops.close();
  }

  private InetSocketAddress listen(Config config, int port, @Nullable Tls encryption)
      throws BindException {
    return listener.listen(
        BindAddress.parse(config.get(NetworkSettings.BIND)),
        port,
        config.get(NetworkSettings.TCP_BACKLOG),
        encryption);
  }

  private @Nullable AdminServer startAdminPages(Config config) throws IOException {
    int port = config.get(MonitoringSettings.ADMIN_PORT);
    if (port == 0) {
      return null;
    }
    return AdminServer.start(
        new InetSocketAddress(config.get(MonitoringSettings.ADMIN_BIND), port),
        tls != null && config.get(MonitoringSettings.ADMIN_TLS) ? tls.forPages() : null,
        meters::scrape,
        () ->
            store.statistics().writable()
                ? new AdminServer.Health(true, "serving")
                : new AdminServer.Health(
                    false, "the disk is full or failed: reads and deletes only"));
  }

  /** Where clients reach the node; null when it listens on a Unix socket alone. */
  public @Nullable InetSocketAddress address() {
    return address;
  }

  /** Waits until the node has stopped. */
  public void awaitShutdown() throws InterruptedException {
    stopped.await();
  }

  /** Stops: no new clients, connections closed, everything on disk. May be called repeatedly. */
  public void shutdown() {
    if (!stopping.compareAndSet(false, true)) {
      return;
    }
    LOG.info("stopping");
    try {
      housekeeping.close();
      blockingTimer.close();
      listener.close();
      scripts.close();
      closeCluster();
      background.shutdown();
      backupThread.shutdownNow();
      if (tls != null) {
        tls.close();
      }
      if (adminPages != null) {
        adminPages.close();
      }
      meters.close();
      store.close();
      LOG.info("stopped, everything is on disk");
    } finally {
      stopped.countDown();
    }
  }

  /** {@link #shutdown} from a thread that must not wait for it, such as an event loop. */
  private void shutdownSoon() {
    new Thread(this::shutdown, "rondo-shutdown").start();
  }
}
