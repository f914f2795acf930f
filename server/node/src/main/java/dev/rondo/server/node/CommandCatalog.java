package dev.rondo.server.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.server.admin.commands.AclCommands;
import dev.rondo.server.admin.commands.BackupCommands;
import dev.rondo.server.admin.commands.CommandCommands;
import dev.rondo.server.admin.commands.CompressionCommands;
import dev.rondo.server.admin.commands.ConfigCommands;
import dev.rondo.server.admin.commands.ConfigSharing;
import dev.rondo.server.admin.commands.DebugCommand;
import dev.rondo.server.admin.commands.DoctorCommands;
import dev.rondo.server.admin.commands.InfoCommand;
import dev.rondo.server.admin.commands.LatencyCommands;
import dev.rondo.server.admin.commands.LoadCommands;
import dev.rondo.server.admin.commands.LolwutCommand;
import dev.rondo.server.admin.commands.MemoryCommands;
import dev.rondo.server.admin.commands.MonitorCommand;
import dev.rondo.server.admin.commands.PersistenceCommands;
import dev.rondo.server.admin.commands.ServerCommands;
import dev.rondo.server.admin.commands.ShutdownCommand;
import dev.rondo.server.admin.commands.SlowlogCommands;
import dev.rondo.server.admin.commands.ThisNodeCommand;
import dev.rondo.server.admin.commands.UndoCommands;
import dev.rondo.server.admin.metrics.InfoReport;
import dev.rondo.server.admin.metrics.NodeStats;
import dev.rondo.server.admin.status.CommandMetrics;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.access.UsersConfig;
import dev.rondo.server.command.bitmaps.BitmapCommands;
import dev.rondo.server.command.cluster.ClusterCommands;
import dev.rondo.server.command.cluster.Discovery;
import dev.rondo.server.command.cluster.RebalanceCommands;
import dev.rondo.server.command.cluster.SlotsView;
import dev.rondo.server.command.connection.ClientEvents;
import dev.rondo.server.command.connection.ConnectionCommands;
import dev.rondo.server.command.connection.Handoffs;
import dev.rondo.server.command.consistency.ConsistencyCommands;
import dev.rondo.server.command.consistency.SiblingCommands;
import dev.rondo.server.command.dump.MigrateCommand;
import dev.rondo.server.command.geo.GeoCommands;
import dev.rondo.server.command.hashes.HashCommands;
import dev.rondo.server.command.hyperloglog.HyperLogLogCommands;
import dev.rondo.server.command.keys.Encodings;
import dev.rondo.server.command.keys.EntryCommand;
import dev.rondo.server.command.keys.KeyCommands;
import dev.rondo.server.command.lists.ListCommands;
import dev.rondo.server.command.pubsub.PubSubCommands;
import dev.rondo.server.command.scripting.ScriptingCommands;
import dev.rondo.server.command.scripting.runtime.ScriptThreads;
import dev.rondo.server.command.scripting.runtime.ScriptTransactions;
import dev.rondo.server.command.sets.SetCommands;
import dev.rondo.server.command.sort.SortCommands;
import dev.rondo.server.command.sortedsets.SortedSetCommands;
import dev.rondo.server.command.streams.StreamCommands;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.command.transactions.TransactionCommands;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.ClusterSettings.PubSubCounts;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.FailoverSettings;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.edge.net.CommandSender;
import dev.rondo.server.redis.lua.Dialect;
import dev.rondo.server.redis.lua.LuaLibrary;
import dev.rondo.storage.engine.DiskStore;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All commands of a node: gives each family of handlers the parts that it needs. */
final class CommandCatalog {
  private static final Logger LOG = LoggerFactory.getLogger(CommandCatalog.class);
  private final NodeParts parts;
  private final NodeBase base;
  private final Config config;
  private final InstantSource clock;
  private final Clients clients;
  private final OtherNodes others;
  private final Supplier<NodeStats> stats;
  private final NodeDoctor doctor;
  private final Runnable shutdown;
  private final ClusterCommands cluster;

  /**
   * @param stats returns the node's current statistics
   * @param shutdown begins to stop the node, and returns at once
   */
  CommandCatalog(NodeParts parts, Supplier<NodeStats> stats, NodeDoctor doctor, Runnable shutdown) {
    this.parts = parts;
    this.base = parts.base();
    this.config = base.config();
    this.clock = base.clock();
    this.clients = parts.clients();
    this.others = parts.others();
    this.stats = stats;
    this.doctor = doctor;
    this.shutdown = shutdown;
    this.cluster =
        new ClusterCommands(
            others.control(doctor), slotsView(), discovery(), new Background(base.background()));
  }

  CommandTable table() {
    return new CommandTable(rows(), config.get(NetworkSettings.RENAME_COMMAND));
  }

  private List<CommandSpec> rows() {
    return Stream.of(dataCommands(), clientCommands(), serverCommands())
        .flatMap(rows -> rows)
        .flatMap(List::stream)
        .toList();
  }

  private Stream<List<CommandSpec>> dataCommands() {
    DiskStore store = base.store();
    LongSupplier maxStringBytes = () -> config.get(NetworkSettings.PROTO_MAX_BULK_LEN);
    return Stream.of(
        new StringCommands(maxStringBytes).rows(),
        new BitmapCommands(maxStringBytes).rows(),
        new GeoCommands().rows(),
        new HyperLogLogCommands(() -> config.get(StorageSettings.HLL_SPARSE_MAX_BYTES)).rows(),
        new HashCommands(clock, new SecureRandom()).rows(),
        new SetCommands(new SecureRandom()).rows(),
        new ListCommands().rows(),
        new SortedSetCommands(new SecureRandom()).rows(),
        new StreamCommands(clock).rows(),
        new SortCommands().rows(),
        new KeyCommands(
                databases(),
                encodings(),
                clock,
                new SecureRandom(),
                new StoreKeyHistory(store, parts.dataLimits().maxMemory()),
                clients.housekeeping()::after,
                new StoreLog(store),
                base.largeValues())
            .rows(),
        new EntryCommand(store, clock).rows(),
        new MigrateCommand(new CommandSender(base.loops())).rows());
  }

  private CommandSpec[] ownClientCommands() {
    CommandSpec events =
        new ClientEvents(config, clients.sessions(), others.notifications()::choose).row();
    // clients take an unknown subcommand as a sign that the server sends no notifications
    return config.get(FailoverSettings.HANDOFF_ADDRESS).isEmpty()
        ? new CommandSpec[] {events}
        : new CommandSpec[] {events, Handoffs.row()};
  }

  private Stream<List<CommandSpec>> clientCommands() {
    return Stream.of(
        new ConnectionCommands(
                parts::redisVersion,
                ClusterSettings.showsCluster(config),
                databases(),
                clients.users().users(),
                clients.sessions(),
                clients.tracked(),
                clients.monitors(),
                clients.subscriptions(),
                clients.pause(),
                clients.blocked()::unblock,
                clock)
            .rows(cluster::requireService, ownClientCommands()),
        new PubSubCommands(
                clients.subscriptions(),
                others.broadcast(),
                () -> config.get(ClusterSettings.PUBSUB_COUNTS) == PubSubCounts.CLUSTER,
                ClusterSettings.directPort(config) != 0
                    && config.get(ClusterSettings.SLOTS_REPLICAS))
            .rows(),
        (ClusterSettings.isCluster(config)
                ? new TransactionCommands()
                : new TransactionCommands(clients.watched()))
            .rows(),
        scripting().rows(),
        new ConsistencyCommands().rows(),
        new SiblingCommands().rows());
  }

  private ScriptingCommands scripting() {
    try {
      LuaLibrary.load();
    } catch (IllegalStateException e) {
      LOG.error("event=no-scripts this node cannot run scripts or functions: {}", e.getMessage());
    }
    ScriptThreads scriptThreads =
        new ScriptThreads(
            base.memory().scriptThreads(),
            () -> new Dialect(parts.redisVersion()),
            new SecureRandom(),
            System::nanoTime,
            () -> config.get(MonitoringSettings.BUSY_REPLY_THRESHOLD));
    base.resources().add(scriptThreads, ScriptThreads::close);
    return new ScriptingCommands(
        scriptThreads,
        new ScriptTransactions(
            scriptThreads,
            others.transactions(),
            base.memory().interpreterBytes(),
            clients.sessions().memory()::holdChanges,
            others.broadcast()::whenArrived),
        parts.scripts(),
        base.data().libraries(),
        others.exchange(),
        ClusterSettings.isCluster(config),
        others::needsOneSlot);
  }

  /** With replicas in CLUSTER NODES, Lettuce asks both ports, and must get one map from them. */
  private Discovery discovery() {
    return new Discovery(
        ClusterSettings.showsCluster(config),
        ClusterSettings.directPort(config) != 0
            && (!ClusterSettings.isDirectPortDerived(config)
                || config.get(ClusterSettings.NODES_REPLICAS)),
        ClusterConfig.directPort(config));
  }

  private SlotsView slotsView() {
    if (!config.get(ClusterSettings.SLOTS_REPLICAS)) {
      return SlotsView.MASTERS;
    }
    return config.get(ClusterSettings.NODES_REPLICAS) ? SlotsView.ALL_IN_NODES : SlotsView.ALL;
  }

  private void resetStatistics() {
    parts.metrics().reset(base.store().statistics().expiredRows());
    parts.dataLimits().maxMemory().resetExceededMillis();
    parts.snapshots().checkpoints().resetCounts();
  }

  private Stream<List<CommandSpec>> serverCommands() {
    DiskStore store = base.store();
    UsersConfig users = clients.users();
    CommandMetrics metrics = parts.metrics();
    Background background = new Background(base.background());

    return Stream.of(
        new AclCommands(users.users(), others.users(), users.file(), users.log(), background, clock)
            .rows(),
        cluster.rows(),
        new BackupCommands(parts.snapshots().backups()).rows(),
        new CommandCommands().rows(),
        new CompressionCommands(store.compression()).rows(),
        new ConfigCommands(config, this::resetStatistics, background, parts.nodeMetadata())
            .rows(new ConfigSharing(parts.nodeMetadata()).rows()),
        new DebugCommand(
                () -> config.get(NetworkSettings.ENABLE_DEBUG_COMMAND),
                clients.housekeeping()::after,
                store::pauseExpiry)
            .rows(),
        new DoctorCommands(doctor::verdict, doctor.inquiry()::answer).rows(),
        new InfoCommand((sections, isDirect) -> InfoReport.render(stats.get(), sections, isDirect))
            .rows(),
        new LatencyCommands(
                metrics.latency(),
                metrics.commands(),
                () -> config.get(MonitoringSettings.LATENCY_MONITOR_THRESHOLD),
                clock)
            .rows(),
        new LoadCommands(
                metrics.load(), parts.bigKeys(), doctor.inquiry().census()::searchedPercent)
            .rows(),
        new RebalanceCommands(
                new NodeId(store.actor()),
                others::ring,
                () -> store.statistics().diskBytes(),
                background)
            .rows(),
        new LolwutCommand(parts::redisVersion, new SecureRandom()).rows(),
        new MemoryCommands(stats, System::gc, background).rows(),
        new MonitorCommand(clients.monitors()).rows(),
        new PersistenceCommands(parts.snapshots().checkpoints()).rows(),
        new ServerCommands(clock, ClusterSettings.isCluster(config)).rows(),
        new ShutdownCommand(shutdown).rows(),
        new SlowlogCommands(metrics.slowLog()).rows(),
        new ThisNodeCommand().rows(),
        new UndoCommands(others.undo(), parts.nodeMetadata().flushes()).rows());
  }

  private Encodings encodings() {
    return new Encodings(
        () -> config.get(StorageSettings.HASH_MAX_LISTPACK_ENTRIES),
        () -> config.get(StorageSettings.HASH_MAX_LISTPACK_VALUE),
        () -> config.get(StorageSettings.LIST_MAX_LISTPACK_SIZE),
        () -> config.get(StorageSettings.SET_MAX_INTSET_ENTRIES),
        () -> config.get(StorageSettings.SET_MAX_LISTPACK_ENTRIES),
        () -> config.get(StorageSettings.SET_MAX_LISTPACK_VALUE),
        () -> config.get(StorageSettings.ZSET_MAX_LISTPACK_ENTRIES),
        () -> config.get(StorageSettings.ZSET_MAX_LISTPACK_VALUE));
  }

  private int databases() {
    return config.get(StorageSettings.DATABASES);
  }
}
