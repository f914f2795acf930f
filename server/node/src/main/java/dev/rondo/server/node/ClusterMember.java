package dev.rondo.server.node;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.undo.FlushUndo;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.network.netty.ClusterSecret;
import dev.rondo.cluster.network.netty.Encryption;
import dev.rondo.cluster.network.netty.Identity;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.node.World;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.cluster.request.forward.ForwardHandler;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.cluster.request.quorum.Availability;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.time.ClusterClock;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.server.acl.SharedUsers;
import dev.rondo.server.acl.Sharing;
import dev.rondo.server.admin.backup.BackupRing;
import dev.rondo.server.admin.backup.Manifest;
import dev.rondo.server.admin.backup.OwnedSlots;
import dev.rondo.server.admin.clustermetadata.EventList;
import dev.rondo.server.admin.commands.ConfigSetListener;
import dev.rondo.server.admin.metrics.ClusterMeters;
import dev.rondo.server.admin.metrics.ForwardedShare;
import dev.rondo.server.admin.metrics.PeerMeters;
import dev.rondo.server.admin.metrics.RepairMeters;
import dev.rondo.server.admin.status.ClusterView;
import dev.rondo.server.admin.status.ClusterWarnings;
import dev.rondo.server.admin.status.MemberClusterView;
import dev.rondo.server.admin.status.Service;
import dev.rondo.server.command.cluster.ClusterControl;
import dev.rondo.server.command.cluster.ClusterReport;
import dev.rondo.server.command.cluster.RepairControl;
import dev.rondo.server.command.cluster.SlotMoves;
import dev.rondo.server.command.dispatch.CommandRouting;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.pubsub.Broadcast;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.FailoverSettings;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.edge.drain.MemberStop;
import dev.rondo.server.edge.net.ClusterBus;
import dev.rondo.server.edge.net.NodeAddresses;
import dev.rondo.server.edge.sentinel.Candidacy;
import dev.rondo.server.edge.sentinel.Candidate;
import dev.rondo.server.edge.sentinel.Masters;
import dev.rondo.server.edge.sentinel.MemberCandidacy;
import dev.rondo.server.edge.tls.Tls;
import dev.rondo.server.keyspace.blocking.AwaitedKeys;
import dev.rondo.server.keyspace.blocking.BlockedClients;
import dev.rondo.server.keyspace.events.KeyspaceNotifications;
import dev.rondo.server.keyspace.events.MemberExpiries;
import dev.rondo.server.metadata.Exchange;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.process.ThreadScheduler;
import dev.rondo.server.process.Threads;
import dev.rondo.server.process.WholeFile;
import dev.rondo.server.routing.ClusterRouting;
import dev.rondo.server.routing.CutOffLevels;
import dev.rondo.server.routing.DirectRouting;
import dev.rondo.server.routing.ForwardService;
import dev.rondo.server.routing.PeerServices;
import dev.rondo.server.routing.RemoteKeys;
import dev.rondo.server.routing.SlotMasters;
import dev.rondo.server.routing.StaleSlotMaps;
import dev.rondo.server.routing.metadata.MetadataExchange;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.routing.peer.RoutingSettings;
import dev.rondo.server.routing.pubsub.SubscriberService;
import dev.rondo.server.routing.scan.FanOutKeyspace;
import dev.rondo.server.routing.scan.OwnKeys;
import dev.rondo.server.routing.tracking.RemoteTracking;
import dev.rondo.server.session.tracking.TrackedKeys;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** This node as a member of a cluster: its bus, its timers, and the {@link Node} on them. */
final class ClusterMember implements OtherNodes {
  private static final long TICK_MILLIS = 250;

  private static final int MAX_FILE_TASKS = 1024;

  private final NodeBase base;
  private final Config config;
  private final Clients clients;
  private final ClusterClock clock;
  private final Peers peers;
  private final ClusterRouting commands;
  private final ForwardedShare forwardedShare;

  /** Null without a direct port. */
  private final @Nullable StaleSlotMaps slotMaps;

  private final ClusterBus bus;
  private final ThreadScheduler scheduler;
  private final Node node;
  private final Keyspace keyspace;
  private final ClientDemand demand;
  private final MetadataExchange exchange;
  private final SharedUsers sharedUsers;
  private final MemberExpiries expiries;
  private final SubscriberService subscribers;
  private final KeyspaceNotifications notifications;
  private final OwnKeys ownKeys;
  private final AwaitedKeys awaited;
  private final RemoteTracking remoteTracking;
  private final SlotMoves slotMoves;
  private final CutOffLevels cutOff;
  private final MemberClusterView clusterView;
  private volatile @Nullable ForwardService forwards;
  private volatile @Nullable PeerMeters peerMeters;

  /**
   * @throws IOException when the port for other nodes is not available, or the settings name none
   */
  ClusterMember(NodeBase base, Clients clients, ClusterClock clock) throws IOException {
    this.base = base;
    this.config = base.config();
    this.clients = clients;
    this.clock = clock;
    RoutingSettings routing = ClusterConfig.routing(config);

    NodeId self = new NodeId(base.store().actor());
    NodeAddresses addresses = NodeAddresses.of(config);
    this.bus = base.resources().add(openBus(self, addresses), ClusterBus::close);
    this.scheduler =
        base.resources().add(new ThreadScheduler("rondo-cluster"), ThreadScheduler::close);
    ExecutorService fileThread = Threads.dropping("rondo-ring-files", MAX_FILE_TASKS);
    this.node = base.resources().add(createNode(self, addresses, fileThread), Node::stop);
    base.resources().add(fileThread, Threads::await);

    Replica replica = base.replica();
    ClusterState state = node.state();
    Forwarder forwarder = node.forwarder();
    this.peers = new Peers(state, forwarder, scheduler, System::nanoTime, routing);
    this.commands =
        new ClusterRouting(peers, replica, this::needsOneSlot, node.keyspace()::awaitEffects);
    this.forwardedShare = new ForwardedShare(commands::localCommands, commands::forwardedCommands);
    this.slotMaps = ClusterSettings.directPort(config) == 0 ? null : followMasters(state, clients);
    this.ownKeys = new OwnKeys(state, replica, node::leases);
    this.keyspace = new FanOutKeyspace(peers, node.keyspace(), ownKeys, node.flushes()::flush);
    Metadata metadata = base.data().metadata();
    node.beforeJoining(ring -> metadata.yieldToCluster(ring.epoch(), node.ring() != null));
    node.afterRingChange(metadata::joined);
    this.exchange = new MetadataExchange(peers, base.background(), metadata);
    this.sharedUsers =
        new SharedUsers(clients.users().users(), metadata, base.background(), exchange);
    this.demand = new ClientDemand(commands, base.loops().newLoadMeter(System::nanoTime));
    node.follow(demand);
    this.expiries =
        new MemberExpiries(node, replica, () -> MemberExpiries.writesLocally(config), clock);
    this.subscribers =
        new SubscriberService(peers, clients.subscriptions(), clock, clock::machineOffsetNanos);
    this.notifications =
        new KeyspaceNotifications(clients.subscriptions(), subscribers.eventBroadcast(), expiries);
    this.awaited = new AwaitedKeys(scheduler, replica);
    BlockedClients blocked = clients.blocked();
    blocked.whenAwaited(new RemoteKeys(peers, blocked::isAwaited, blocked::wake)::awaited);
    TrackedKeys tracked = clients.tracked();
    this.remoteTracking =
        new RemoteTracking(
            peers, config.get(ClusterSettings.REPLICAS), tracked, tracked::forgetAll);
    this.slotMoves = new SlotMoves(clients.sessions(), this::report);
    this.cutOff = new CutOffLevels(state, () -> service().reads());
    this.clusterView =
        new MemberClusterView(
            node,
            config,
            base.store(),
            new EventList(metadata),
            forwardedShare,
            clock,
            System::nanoTime);
    tracked.others(remoteTracking::begin);
    clients.pause().awaitStart(true);
    clients.pause().awaitUsers(true);
  }

  private static StaleSlotMaps followMasters(ClusterState state, Clients clients) {
    SlotMasters masters = new SlotMasters(state);
    clients.subscriptions().ownSlots(masters::isOrWasOwn);
    return new StaleSlotMaps(masters, clients.sessions());
  }

  private ClusterBus openBus(NodeId self, NodeAddresses addresses) throws IOException {
    Tls tls = base.tls();
    return new ClusterBus(
        base.loops(),
        addresses.bindHosts(),
        addresses.bindPort(),
        new Identity(
            self,
            addresses.bus(),
            config.get(ClusterSettings.NAME),
            ClusterSettings.secrets(config).stream().map(ClusterSecret::new).toList()),
        tls == null ? Encryption.NONE : tls.betweenNodes());
  }

  private Node createNode(NodeId self, NodeAddresses addresses, Executor fileThread) {
    return new Node(
        ClusterConfig.node(config, addresses),
        ClusterConfig.member(config, self, addresses, clock.millis()),
        config.get(ClusterSettings.SEEDS),
        base.replica(),
        new Forwards(),
        new World(
            bus.transport(),
            base.loops().iterations(),
            scheduler,
            System::nanoTime,
            clock,
            new SecureRandom(),
            base.store(),
            base.store().hints(),
            WholeFile.ring(base.directory()),
            WholeFile.taken(base.directory()),
            WholeFile.leftovers(base.directory()),
            WholeFile.rollbackCounters(base.directory()),
            WholeFile.merge(base.directory()),
            WholeFile.clock(base.directory()),
            WholeFile.flush(base.directory()),
            WholeFile.flushRings(base.directory()),
            WholeFile.regions(base.directory()),
            task -> fileThread.execute(() -> Housekeeping.runSafely(task)),
            base.loops().executors()));
  }

  @Override
  public void whenRefused(Consumer<String> listener) {
    var _ =
        node.twin()
            .thenAccept(address ->
                listener.accept(
                    ("node %s runs at %s already, and %s is a copy of its data directory. Stop that node"
                            + " first to move it, or start this one with an empty directory to add a node")
                        .formatted(node.state().self(), address, base.directory())));
  }

  @Override
  public Keyspace keyspace() {
    return keyspace;
  }

  @Override
  public FlushUndo undo() {
    return node.undo();
  }

  @Override
  public CommandRouting routing() {
    return slotMaps == null
        ? commands
        : new DirectRouting(commands, node.state(), slotMaps, this::addressInSlotMap);
  }

  private @Nullable NodeAddress addressInSlotMap(NodeId id, boolean isEncrypted) {
    Member member = node.members().member(id);
    return member == null ? null : member.forClusterClients(isEncrypted).clientAddress();
  }

  @Override
  public boolean coordinates(int slot) {
    return node.keyspace().leads(slot);
  }

  @Override
  public Keyspace keyspaceOfEviction() {
    return node.keyspace().forEviction();
  }

  @Override
  public boolean evicts(int slot) {
    return node.keyspace().evicts(slot);
  }

  private int leasesHeld() {
    return node.leases(config.get(StorageSettings.CONSISTENCY_WRITE)).count();
  }

  /** The scope in which clients write unless they choose a level. */
  private ClusterState defaultScope() {
    return node.state().scopeOf(config.get(StorageSettings.CONSISTENCY_WRITE));
  }

  @Override
  public void refusesData(boolean refuses) {
    node.refusesData(refuses);
  }

  @Override
  public boolean needsOneSlot() {
    return !base.config().get(ClusterSettings.ALLOW_CROSS_SLOT);
  }

  @Override
  public OpenTransaction.Factory transactions() {
    return node.keyspace();
  }

  @Override
  public @Nullable Ring ring() {
    return node.ring();
  }

  @Override
  public ClusterControl control(NodeDoctor doctor) {
    return new ClusterControl(
        this::report,
        () -> service().reads(),
        cutOff::contains,
        host -> masters(false).masterFor(host).id(),
        clusterView::noteOneMaster,
        new NodeRingChanges(node, doctor),
        new RepairControl(node.repair()::status, node.repair()::begin),
        base.replica().keyspace());
  }

  @Override
  public Service service() {
    return Service.of(
        node,
        config.get(StorageSettings.CONSISTENCY_READ),
        config.get(StorageSettings.CONSISTENCY_WRITE));
  }

  @Override
  public ClusterView clusterView() {
    return clusterView;
  }

  @Override
  public int liveNodes() {
    return report().liveNodes();
  }

  @Override
  public int liveReplicas(int slot) {
    return (int) node.state().replicas(slot).stream().filter(node.state()::isLive).count();
  }

  @Override
  public Broadcast broadcast() {
    return subscribers.broadcast();
  }

  @Override
  public KeyspaceNotifications notifications() {
    return notifications;
  }

  @Override
  public PutListener withRemoteClients(PutListener local) {
    return PutListener.all(local, awaited, remoteTracking);
  }

  @Override
  public void expired(Key key) {
    remoteTracking.changed(key, 0);
  }

  @Override
  public Exchange exchange() {
    return exchange;
  }

  @Override
  public List<String> outdatedUsers() {
    return sharedUsers.outdated();
  }

  @Override
  public RingAdmin admin() {
    return node.admin();
  }

  @Override
  public Sharing users() {
    return sharedUsers;
  }

  @Override
  public void restoreUsers() {
    sharedUsers.start(clients.users().file() != null, node.ring() != null);
  }

  @Override
  public ConfigSetListener settings() {
    return (changes, done) -> {
      if (changes.stream().anyMatch(change -> change.isOf(NetworkSettings.REQUIREPASS))) {
        sharedUsers.sharePassword(done);
      } else {
        done.run();
      }
    };
  }

  @Override
  public Manifest.Origin backupOrigin() {
    long self = base.store().actor();
    ClusterReport report = report();
    return report.epoch() == 0
        ? Manifest.Origin.single(self)
        : new Manifest.Origin(
            config.get(ClusterSettings.NAME),
            Manifest.nodeId(self),
            report.epoch(),
            config.get(ClusterSettings.REPLICAS),
            report.ringNodes().stream().map(id -> Manifest.nodeId(id.actor())).toList());
  }

  @Override
  public boolean isRecovering() {
    return node.state().isRecovering();
  }

  @Override
  public BackupRing backupRing(long keys) {
    return BackupRing.of(node.state(), node.ring(), keys);
  }

  @Override
  public BitSet ownedSlots() {
    NodeId self = node.state().self();
    return OwnedSlots.of(self, node.topology(), node.state().donors().contains(self));
  }

  @Override
  public long forwardedCommands() {
    return node.forwardedCommands();
  }

  @Override
  public long replicatedBatches() {
    return node.replicatedBatches();
  }

  @Override
  public void bindMeters(MeterRegistry registry) {
    peerMeters = new PeerMeters(registry, node);
    forwardedShare.bind(registry);
    RepairMeters.bind(registry, node.repair()::status);
    ClusterMeters.bind(
        registry, node.clocks()::offsetMillis, this::leasesHeld, node.keyspace().counts());
  }

  @Override
  public void start(Dispatcher dispatcher) {
    forwards =
        new ForwardService(
            peers,
            dispatcher,
            base.replica(),
            new PeerServices(remoteTracking, ownKeys, awaited, subscribers, exchange),
            clock,
            config.get(StorageSettings.DATABASES),
            new NetworkConfig(config).requestLimits());

    offerDirectPort();
    bus.start(node.inbox());
    node.start();
    MemberStart steps = new MemberStart(scheduler);
    steps.beginExpiry(clock, base.store());
    var _ = scheduler.schedule(TICK_MILLIS, this::tick);
    steps.favourRequestsIfCold(node, clusterView, base.background());
    steps.favourRequestsInRingChanges(node, base.background());
    exchange.start();
    new ClusterWarnings(config, sharedUsers::outdated, this::report, node::topology, scheduler)
        .start();
    steps.admitClients(
        clients.pause(), this::pollUsers, () -> Availability.servesAllKeys(defaultScope()));
  }

  /** Confirms the users if it can, and returns whether they are recent enough for logins. */
  private boolean pollUsers() {
    confirmUsers();
    return exchange.hasPulled() || sharedUsers.isConfirmed();
  }

  private void confirmUsers() {
    if (!sharedUsers.isConfirmed() && exchange.knowsMajorityOf(report().ringNodes())) {
      sharedUsers.confirm();
    }
  }

  @Override
  public Candidacy candidacy(int port) {
    return new MemberCandidacy(
        node,
        () -> service().writes(),
        config,
        config.get(FailoverSettings.SENTINEL_TLS),
        demand::sentinelIsUsed);
  }

  @Override
  public @Nullable NodeAddress successorFor(String clientHost, boolean isEncrypted) {
    Candidate next = masters(isEncrypted).masterFor(clientHost);
    return next.id().equals(node.state().self()) ? null : new NodeAddress(next.host(), next.port());
  }

  private Masters masters(boolean isEncrypted) {
    return new MemberCandidacy(node, () -> service().writes(), config, isEncrypted, () -> {})
        .masters();
  }

  private void offerDirectPort() {
    if (ClusterSettings.isDirectPortDerived(config)) {
      boolean isUpgrading = node.ring() != null && !node.state().has(Feature.DERIVED_DIRECT_PORT);
      node.offerDirectPort(isUpgrading ? 0 : ClusterConfig.directPort(config));
    }
  }

  @Override
  public boolean announceStop(long noticeMillis) {
    Optional.ofNullable(slotMaps).ifPresent(StaleSlotMaps::drain);
    return new MemberStop(node, scheduler).announce(noticeMillis);
  }

  @Override
  public void handOver() {
    new MemberStop(node, scheduler).handOver(subscribers::beforeStop);
  }

  private ClusterReport report() {
    return ClusterReport.of(node, leasesHeld(), bus.messagesSent(), bus.messagesReceived());
  }

  private void tick() {
    var _ = scheduler.schedule(TICK_MILLIS, this::tick);
    expiries.tick(notifications);

    confirmUsers();
    clusterView.tick();
    cutOff.tick();
    offerDirectPort();
    Optional.ofNullable(peerMeters).ifPresent(PeerMeters::tick);
    remoteTracking.tick();
    commands.tick();
    forwardedShare.tick();
    Optional.ofNullable(slotMaps).ifPresent(StaleSlotMaps::tick);
    Objects.requireNonNull(forwards).tick();
    Topology topology = node.topology();
    if (topology != null && topology.plan() == null) {
      slotMoves.follow(topology.ring().epoch());
    }
  }

  /** The node is made before the service that it passes forwarded requests to. */
  private final class Forwards implements ForwardHandler {
    @Override
    public void run(
        byte[] command, int timeoutMillis, long lateMillis, Fence fence, Completion<byte[]> done) {
      ForwardHandler handler = forwards;
      if (handler == null) {
        done.failure(ClusterException.unavailable("still starting"));
      } else {
        handler.run(command, timeoutMillis, lateMillis, fence, done);
      }
    }

    @Override
    public void prefetch(List<byte[]> commands) {
      ForwardHandler handler = forwards;
      if (handler != null) {
        handler.prefetch(commands);
      }
    }
  }
}
