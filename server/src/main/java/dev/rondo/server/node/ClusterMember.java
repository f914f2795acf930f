package dev.rondo.server.node;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.replica.PutListener;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.clock.ClusterClock;
import dev.rondo.cluster.coordinator.CoordinatorSettings;
import dev.rondo.cluster.coordinator.ForwardHandler;
import dev.rondo.cluster.coordinator.InFlightLimits;
import dev.rondo.cluster.membership.Member;
import dev.rondo.cluster.membership.MemberState;
import dev.rondo.cluster.netty.Encryption;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.node.NodeSettings;
import dev.rondo.cluster.node.PlanRefusedException;
import dev.rondo.cluster.repair.RepairSettings;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.resp.RequestLimits;
import dev.rondo.server.acl.SharedUsers;
import dev.rondo.server.blocking.AwaitedKeys;
import dev.rondo.server.blocking.Place;
import dev.rondo.server.command.CommandRouting;
import dev.rondo.server.command.Dispatcher;
import dev.rondo.server.command.cluster.ClusterReport;
import dev.rondo.server.command.cluster.RepairControl;
import dev.rondo.server.command.cluster.RingChanges;
import dev.rondo.server.command.pubsub.Broadcast;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.config.TlsSettings;
import dev.rondo.server.events.ExpiryTellers;
import dev.rondo.server.events.ExpiryTurns;
import dev.rondo.server.events.KeyspaceNotifications;
import dev.rondo.server.events.RemoteSubscribers;
import dev.rondo.server.functions.Libraries;
import dev.rondo.server.net.ClusterBus;
import dev.rondo.server.net.EventLoops;
import dev.rondo.server.routing.CatalogExchange;
import dev.rondo.server.routing.ClusterBroadcast;
import dev.rondo.server.routing.ClusterKeyspace;
import dev.rondo.server.routing.ClusterRouting;
import dev.rondo.server.routing.EventBroadcast;
import dev.rondo.server.routing.ForwardService;
import dev.rondo.server.routing.RemoteKeys;
import dev.rondo.server.routing.RemoteTracking;
import dev.rondo.server.routing.RoutingSettings;
import dev.rondo.server.routing.SharedEventSetting;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.server.shared.Exchange;
import dev.rondo.server.tracking.TrackedKeys;
import dev.rondo.storage.Completion;
import dev.rondo.storage.rocksdb.RocksStore;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This node as a member of a cluster: its bus, its timers, and the {@link Node} on them. */
final class ClusterMember implements AutoCloseable {
  private static final long EVENT_TICK_MILLIS = 250;

  /** How long CONFIG SET waits at most until all nodes have another ring. */
  private static final int RING_CHANGE_MILLIS = 10_000;

  private static final int RING_CHECK_MILLIS = 20;

  /** After this time, gossip has brought a ring to all nodes. */
  private static final int GOSSIP_MILLIS = 1_000;

  private final Config config;

  private final RocksStore store;
  private final ClusterBus bus;
  private final ThreadScheduler scheduler = new ThreadScheduler("rondo-cluster");
  private volatile @Nullable ForwardHandler forwards;
  private final Node node;
  private final Replica replica;
  private final Keyspace keyspace;
  private final AwaitedKeys awaited;
  private final ExpiryTurns expiryTurns;
  private final SharedEventSetting eventSetting;
  private final int replicas;
  private final CatalogExchange libraries;
  private final CatalogExchange users;
  private final RoutingSettings routing;
  private final ClusterClock clock;
  private final int databases;

  /**
   * @param replica this node's copies, which keep tombstones
   * @param libraries the functions that this node knows
   * @param users the changes of users that this node knows
   * @param background for what must not hold up an event loop
   * @throws IOException when the bus's port cannot be had, or the config names none
   */
  ClusterMember(
      Config config,
      RocksStore store,
      Replica replica,
      Libraries libraries,
      SharedUsers users,
      Executor background,
      EventLoops loops,
      Encryption encryption,
      ClusterClock clock)
      throws IOException {
    this.config = config;
    this.store = store;
    this.replica = replica;
    this.clock = clock;
    this.databases = config.get(StorageSettings.DATABASES);
    this.routing =
        new RoutingSettings(
            config.get(ClusterSettings.REQUEST_TIMEOUT),
            RoutingSettings.DEFAULT.firstBackoffMillis(),
            RoutingSettings.DEFAULT.maxAttempts(),
            config.get(ClusterSettings.RETRIES),
            RoutingSettings.DEFAULT.maxReplyBytes());
    NodeId self = new NodeId(store.actor());
    NodeAddresses addresses = NodeAddresses.of(config);
    this.bus =
        new ClusterBus(
            loops,
            addresses.bindHost(),
            self,
            addresses.bus(),
            config.get(ClusterSettings.NAME),
            config.get(ClusterSettings.SECRET),
            encryption);
    Member member =
        new Member(
            self,
            clock.millis(),
            0,
            MemberState.JOINING,
            addresses.bus(),
            addresses.client(),
            config.get(ClusterSettings.RACK),
            config.get(ClusterSettings.DATA_CENTRE),
            config.get(ClusterSettings.WEIGHT),
            0,
            Member.MESSAGE_LEVEL,
            config.get(TlsSettings.PORT));
    List<NodeAddress> seeds = config.get(ClusterSettings.SEEDS);
    this.node =
        new Node(
            settings(config, seeds.isEmpty() || addresses.isAmong(seeds)),
            member,
            seeds,
            replica,
            this::runForwarded,
            new Node.World(
                bus.transport(),
                scheduler,
                System::nanoTime,
                clock,
                new SecureRandom(),
                store,
                store.hints(),
                WholeFile.ring(config.get(StorageSettings.DIR)),
                WholeFile.taken(config.get(StorageSettings.DIR)),
                WholeFile.leftovers(config.get(StorageSettings.DIR))));
    config.onChange(ClusterSettings.KEEP_TOGETHER, this::keepTogether);
    this.awaited = new AwaitedKeys(scheduler, replica);
    this.replicas = config.get(ClusterSettings.REPLICAS);
    this.expiryTurns = new ExpiryTurns(node.state(), clock);
    this.eventSetting =
        new SharedEventSetting(
            node.state(),
            node.forwarder(),
            replica::nextHybridTime,
            text -> config.set(MonitoringSettings.NOTIFY_KEYSPACE_EVENTS.name(), text));
    this.libraries =
        CatalogExchange.ofLibraries(
            node.state(), node.forwarder(), scheduler, background, libraries);
    this.users =
        CatalogExchange.ofUsers(node.state(), node.forwarder(), scheduler, background, users);
    this.keyspace =
        new ClusterKeyspace(
            node.state(),
            node.forwarder(),
            scheduler,
            System::nanoTime,
            node.keyspace(),
            replica,
            routing);
  }

  private static NodeSettings settings(Config config, boolean mayFound) {
    return NodeSettings.of(
            config.get(ClusterSettings.REPLICAS), config.get(StorageSettings.DATABASES), mayFound)
        .with(
            new CoordinatorSettings(
                config.get(ClusterSettings.REQUEST_TIMEOUT),
                config.get(ClusterSettings.SLOPPY_QUORUM),
                config.get(ClusterSettings.HEDGED_READS),
                config.get(ClusterSettings.RETRIES),
                new InFlightLimits(
                    config.get(ClusterSettings.MAX_REQUESTS_PER_NODE),
                    config.get(ClusterSettings.MAX_REQUEST_BYTES_PER_NODE),
                    config.get(ClusterSettings.MAX_REQUESTS),
                    config.get(ClusterSettings.MAX_REQUEST_BYTES))))
        .withTogether(config.get(ClusterSettings.KEEP_TOGETHER))
        .withMovement(
            config.get(ClusterSettings.JOIN_PATIENCE) * 1000,
            config.get(ClusterSettings.MOVE_BANDWIDTH))
        .with(repairSettings(config));
  }

  private static RepairSettings repairSettings(Config config) {
    RepairSettings usual = RepairSettings.DEFAULT;
    long passMillis = config.get(ClusterSettings.REPAIR_INTERVAL) * 1000L;
    return new RepairSettings(
        () -> config.get(ClusterSettings.REPAIR_BANDWIDTH),
        passMillis,
        Math.min(passMillis, usual.firstPassMillis()),
        usual.recheckMillis(),
        config.get(ClusterSettings.SETTLE_AGE) * 1000L,
        usual.timeoutMillis());
  }

  /** Comparing and mending replicas. */
  RepairControl repair() {
    return new RepairControl(node.repair()::status, node.repair()::begin);
  }

  /** The cluster as this node sees it now. */
  ClusterReport report() {
    return ClusterReport.of(node, bus.messagesSent(), bus.messagesReceived());
  }

  /** By how much this machine's clock is ahead of the time that the node goes by. */
  long clockOffsetMillis() {
    return node.clocks().offsetMillis();
  }

  /** The number of slots that this node holds the lease of. */
  int leases() {
    return node.leases().count();
  }

  /** The ring as this node knows it now; null while there is none. */
  @Nullable Ring ring() {
    return node.ring();
  }

  /** Whether this node coordinates a slot: whatever is done to a key once is done here. */
  boolean coordinates(int slot) {
    return node.state().self().equals(node.state().writeCoordinator(slot));
  }

  /** Whether one node coordinates all keys. */
  boolean keepsTogether() {
    return node.state().keepsTogether();
  }

  /** What can be done to the ring. */
  RingChanges ringChanges() {
    return new ChangesOfNode(node);
  }

  /** The keys of the whole cluster. */
  Keyspace keyspace() {
    return keyspace;
  }

  /** Has commands of this node's clients run where they belong. */
  CommandRouting routing() {
    return new ClusterRouting(
        node.state(), node.forwarder(), scheduler, System::nanoTime, replica, routing);
  }

  /** Tells other nodes of keys that their clients wait for. */
  PutListener awaited() {
    return awaited;
  }

  /**
   * Watches keys that this node has no copy of.
   *
   * @param isAwaited whether a client waits for a place
   * @param wake has a client try
   */
  RemoteKeys remoteKeys(Predicate<Place> isAwaited, Consumer<Place> wake) {
    return new RemoteKeys(node.state(), node.forwarder(), scheduler, routing, isAwaited, wake);
  }

  /** Shows libraries of functions to the other nodes. */
  Exchange libraries() {
    return libraries;
  }

  /** Shows changes of users to the other nodes. */
  Exchange users() {
    return users;
  }

  /** Takes published messages to the other nodes' clients. */
  Broadcast broadcast() {
    return new ClusterBroadcast(
        node.state(), node.forwarder(), scheduler, System::nanoTime, routing);
  }

  /** Takes notifications to the other nodes' clients. */
  RemoteSubscribers eventsToOthers() {
    return new EventBroadcast(node.state(), node.forwarder());
  }

  /** Decides which node tells of an expiry. */
  ExpiryTellers expiryTellers() {
    return expiryTurns;
  }

  /** Lets the other nodes follow CONFIG SET of settings that belong to the whole cluster. */
  void settingsChanged(List<Config.Change> changes, Runnable done) {
    Runnable ringToo =
        valueOf(ClusterSettings.KEEP_TOGETHER, changes).isPresent()
            ? () -> awaitRing(RING_CHANGE_MILLIS / RING_CHECK_MILLIS, done)
            : done;
    valueOf(MonitoringSettings.NOTIFY_KEYSPACE_EVENTS, changes)
        .ifPresentOrElse(value -> eventSetting.set(value, ringToo), ringToo);
  }

  private static Optional<String> valueOf(Setting<?> setting, List<Config.Change> changes) {
    return changes.stream()
        .filter(change -> change.name().equalsIgnoreCase(setting.name()))
        .map(Config.Change::value)
        .findFirst();
  }

  /** Begins to change the ring as the setting says. */
  private void keepTogether(boolean together) {
    try {
      node.keepTogether(together);
    } catch (PlanRefusedException refused) {
      throw ConfigException.rejected(
          ClusterSettings.KEEP_TOGETHER.name(), Objects.toString(refused.getMessage()));
    }
  }

  /** Waits until the ring does not change any more, and all nodes know that. */
  private void awaitRing(int checksLeft, Runnable done) {
    Topology topology = node.topology();
    boolean isDone = topology == null || topology.plan() == null || checksLeft == 0;
    var unused =
        isDone
            ? scheduler.schedule(GOSSIP_MILLIS, done)
            : scheduler.schedule(RING_CHECK_MILLIS, () -> awaitRing(checksLeft - 1, done));
  }

  /** Lets this node's setting follow the ring, which another node may have changed. */
  private void followRing() {
    synchronized (config) { // otherwise this could undo a CONFIG SET that has just begun
      Topology topology = node.topology();
      Boolean together = topology == null ? null : topology.target().keepsTogether();
      if (together != null && !together.equals(config.get(ClusterSettings.KEEP_TOGETHER))) {
        config.set(ClusterSettings.KEEP_TOGETHER.name(), together ? "yes" : "no");
      }
    }
  }

  /** Has clients of this node told of changes of keys that it has no copy of, and others alike. */
  RemoteTracking remoteTracking(TrackedKeys clientsHere) {
    return new RemoteTracking(
        node.state(),
        node.forwarder(),
        System::nanoTime,
        replicas,
        clientsHere,
        clientsHere::forgetAll);
  }

  /** What has expired is deleted as soon as the nodes agree on the time. */
  private void beginExpiry() {
    if (clock.isAgreed()) {
      store.pauseExpiry(false);
    } else {
      var unused = scheduler.schedule(EVENT_TICK_MILLIS, this::beginExpiry);
    }
  }

  private void tickEvents(KeyspaceNotifications notifications, RemoteTracking remoteTracking) {
    var unused =
        scheduler.schedule(
            EVENT_TICK_MILLIS,
            () -> {
              tickEvents(notifications, remoteTracking);
              expiryTurns.tick(notifications::ended);
              eventSetting.tick();
              followRing();
              remoteTracking.tick();
            });
  }

  /**
   * Begins to take part.
   *
   * @param dispatcherOn makes a dispatcher without routing on a keyspace, for what other nodes hand
   *     on
   * @param subscriptions of this node's clients
   * @param notifications tells what this node has to tell of its own keys' events
   * @param remoteTracking made by {@link #remoteTracking}
   * @param limits what one command may take
   */
  void start(
      Function<Keyspace, Dispatcher> dispatcherOn,
      ClientPause pause,
      Subscriptions subscriptions,
      KeyspaceNotifications notifications,
      RemoteTracking remoteTracking,
      Supplier<RequestLimits> limits) {
    forwards =
        new ForwardService(
            dispatcherOn.apply(keyspace),
            dispatcherOn.apply(replica),
            replica,
            pause,
            subscriptions,
            awaited,
            eventSetting,
            remoteTracking,
            libraries,
            users,
            clock,
            databases,
            limits,
            routing);
    bus.start(node, store);
    node.start();
    beginExpiry();
    tickEvents(notifications, remoteTracking);
    libraries.start();
    users.start();
  }

  private void runForwarded(
      byte[] command, int timeoutMillis, long lateMillis, Completion<byte[]> done) {
    ForwardHandler handler = forwards;
    if (handler == null) {
      done.failure(new ClusterException(ClusterException.Kind.UNAVAILABLE, "still starting"));
    } else {
      handler.run(command, timeoutMillis, lateMillis, done);
    }
  }

  @Override
  public void close() {
    node.stop();
    scheduler.close();
    bus.close();
  }
}
