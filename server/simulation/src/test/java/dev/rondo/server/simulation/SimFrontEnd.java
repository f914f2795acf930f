package dev.rondo.server.simulation;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.request.forward.ForwardHandler;
import dev.rondo.cluster.simulation.SimNode;
import dev.rondo.cluster.time.ClusterClock;
import dev.rondo.resp.RequestLimits;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.SharedUsers;
import dev.rondo.server.acl.Users;
import dev.rondo.server.command.consistency.ConsistencyCommands;
import dev.rondo.server.command.dispatch.CommandChecks;
import dev.rondo.server.command.dispatch.CommandReports;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.durability.LogSync;
import dev.rondo.server.command.hashes.HashCommands;
import dev.rondo.server.command.keys.KeyCommands;
import dev.rondo.server.command.keys.TestEncodings;
import dev.rondo.server.command.lists.ListCommands;
import dev.rondo.server.command.pubsub.PubSubCommands;
import dev.rondo.server.command.sets.SetCommands;
import dev.rondo.server.command.sortedsets.SortedSetCommands;
import dev.rondo.server.command.streams.StreamCommands;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.command.transactions.TransactionCommands;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import dev.rondo.server.keyspace.blocking.AwaitedKeys;
import dev.rondo.server.keyspace.blocking.BlockedClients;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.routing.ClusterRouting;
import dev.rondo.server.routing.ForwardService;
import dev.rondo.server.routing.PeerServices;
import dev.rondo.server.routing.RemoteKeys;
import dev.rondo.server.routing.metadata.MetadataExchange;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.routing.peer.RoutingSettings;
import dev.rondo.server.routing.pubsub.SubscriberService;
import dev.rondo.server.routing.scan.FanOutKeyspace;
import dev.rondo.server.routing.scan.OwnKeys;
import dev.rondo.server.routing.tracking.RemoteTracking;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.Completion;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The command layer of one run of a node, wired as in service: dispatcher, handlers, routing,
 * forwarding and blocked clients. Scripts and copies in steps need threads, and are left out;
 * {@link Payments} stand in for scripts.
 */
final class SimFrontEnd implements ForwardHandler {
  private static final int DATABASES = 1;
  private static final long RECHECK_MILLIS = 1000;
  private static final long MAX_STRING_BYTES = 512L << 20;
  private static final long SLOW_NANOS = 25_000_000;

  private final Node node;
  private final Replica replica;
  private final Scheduler scheduler;
  private final InstantSource clock;
  private final Witnesses witnesses;
  private final Dispatcher dispatcher;
  private final ForwardService forwards;
  final Subscriptions subscriptions = new Subscriptions();
  final SubscriberService subscribers;
  final ClusterRouting routing;
  final Metadata metadata;
  private final MetadataExchange exchange;
  final Users users = new Users(() -> "", () -> false);
  final SharedUsers sharedUsers;
  private long workNanos;

  SimFrontEnd(
      Node node,
      Replica replica,
      SimNode machine,
      Metadata.Disk disk,
      ClusterClock clock,
      Witnesses witnesses,
      BooleanSupplier hasMemory,
      BooleanSupplier isSlow) {
    this.node = node;
    this.replica = replica;
    this.scheduler = machine.scheduler();
    LongSupplier nanoClock = machine.nanoClock();
    this.clock = clock;
    this.witnesses = witnesses;
    ClusterState state = node.state();
    Peers peers = new Peers(state, node.forwarder(), scheduler, nanoClock, RoutingSettings.DEFAULT);
    this.subscribers =
        new SubscriberService(peers, subscriptions, clock, clock::machineOffsetNanos);
    OwnKeys ownKeys = new OwnKeys(state, replica, node::leases);
    Keyspace keyspace =
        new FanOutKeyspace(
            peers,
            new WitnessedKeyspace(node.keyspace(), state.self(), witnesses),
            ownKeys,
            node.flushes()::flush);
    BlockedClients blocked = new BlockedClients(scheduler, nanoClock, RECHECK_MILLIS);
    blocked.whenAwaited(new RemoteKeys(peers, blocked::isAwaited, blocked::wake)::awaited);
    AwaitedKeys awaited = new AwaitedKeys(scheduler, replica);
    replica.listener(PutListener.all(blocked, awaited));
    ClientPause pause = new ClientPause(clock);
    ConsistencyPolicy policy = ConsistencyPolicy.of(Consistency.QUORUM);
    this.routing = new ClusterRouting(peers, replica, () -> false, node.keyspace()::awaitEffects);
    this.dispatcher =
        new Dispatcher(
            new CommandTable(commands(machine.newRandom(), hasMemory)),
            keyspace,
            CommandChecks.withoutLimits(pause, clock),
            CommandReports.none(clock, () -> nanoClock.getAsLong() + workNanos(isSlow)),
            () -> policy,
            routing,
            blocked);
    this.metadata = new Metadata(disk, replica::nextHybridTime, state.self().actor());
    this.exchange = new MetadataExchange(peers, Runnable::run, metadata);
    this.sharedUsers = new SharedUsers(users, metadata, Runnable::run, exchange);
    node.beforeJoining(ring -> metadata.yieldToCluster(ring.epoch(), node.ring() != null));
    node.afterRingChange(metadata::joined);
    RemoteTracking tracking =
        new RemoteTracking(peers, SimCluster.REPLICAS, PutListener.NONE, () -> {});
    PeerServices services = new PeerServices(tracking, ownKeys, awaited, subscribers, exchange);
    this.forwards =
        new ForwardService(
            peers, dispatcher, replica, services, clock, DATABASES, () -> RequestLimits.DEFAULT);
  }

  /** Work takes no simulated time, so only the clock that measures commands advances. */
  private long workNanos(BooleanSupplier isSlow) {
    workNanos += isSlow.getAsBoolean() ? SLOW_NANOS : 0;
    return workNanos;
  }

  private List<CommandSpec> commands(RandomGenerator random, BooleanSupplier hasMemory) {
    LogSync log =
        new LogSync() {
          @Override
          public boolean isSynced() {
            return replica.store().isSynced();
          }

          @Override
          public void whenSynced(Runnable task) {
            replica.store().whenSynced(task);
          }
        };
    return Stream.of(
            new StringCommands(() -> MAX_STRING_BYTES).rows(),
            new HashCommands(clock, random).rows(),
            new ListCommands().rows(),
            new SetCommands(random).rows(),
            new SortedSetCommands(random).rows(),
            new StreamCommands(clock).rows(),
            new TransactionCommands().rows(),
            new ConsistencyCommands().rows(),
            new PubSubCommands(subscriptions, subscribers.broadcast(), () -> true, false).rows(),
            Payments.rows(new SimScripts(node.keyspace(), scheduler, hasMemory)),
            new KeyCommands(
                    DATABASES,
                    TestEncodings.DEFAULTS,
                    clock,
                    random,
                    _ -> -1,
                    scheduler::schedule,
                    log,
                    Runnable::run)
                .rows())
        .flatMap(List::stream)
        .toList();
  }

  void shareMetadata() {
    sharedUsers.start(false, node.ring() != null);
    exchange.start();
  }

  Dispatcher dispatcher() {
    return dispatcher;
  }

  Session newSession(long id, ClientConnection connection) {
    return new Session(id, connection, clock.millis(), Account.unrestricted());
  }

  @Override
  public void run(
      byte[] command, int timeoutMillis, long lateMillis, Fence fence, Completion<byte[]> done) {
    witnesses.during(
        SimConnection.numberIn(command),
        () -> forwards.run(command, timeoutMillis, lateMillis, fence, done));
  }
}
