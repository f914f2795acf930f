package dev.rondo.server.routing;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replica.RowAges;
import dev.rondo.cluster.data.replication.ReadService;
import dev.rondo.cluster.data.replication.UnconfirmedKeys;
import dev.rondo.cluster.data.replication.WriteService;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.request.coordinator.TestSettings;
import dev.rondo.cluster.request.dispatch.ReplicatedKeyspace;
import dev.rondo.cluster.request.quorum.RequestSettings;
import dev.rondo.cluster.request.transaction.Transactions;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.resp.InlineArguments;
import dev.rondo.resp.RequestLimits;
import dev.rondo.server.acl.Account;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.consistency.ConsistencyCommands;
import dev.rondo.server.command.dispatch.Audit;
import dev.rondo.server.command.dispatch.CheckedCommand;
import dev.rondo.server.command.dispatch.CommandChecks;
import dev.rondo.server.command.dispatch.CommandReports;
import dev.rondo.server.command.dispatch.DataLimit;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.dispatch.MinReplicas;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.scripting.runtime.ScriptCache;
import dev.rondo.server.command.scripting.runtime.ScriptThreads;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.keyspace.blocking.AwaitedKeys;
import dev.rondo.server.metadata.MemoryDisk;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.redis.lua.Dialect;
import dev.rondo.server.routing.metadata.MetadataExchange;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.routing.peer.RoutingSettings;
import dev.rondo.server.routing.pubsub.SubscriberService;
import dev.rondo.server.routing.scan.FanOutKeyspace;
import dev.rondo.server.routing.scan.OwnKeys;
import dev.rondo.server.routing.tracking.RemoteTracking;
import dev.rondo.server.session.AbsentConnection;
import dev.rondo.server.session.ClientMemory;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Monitors;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node of {@link FrontEnds}, with the session of one client. */
public final class FrontEnd implements AutoCloseable {
  private static final int CACHE_BYTES = 4 << 20;

  public final NodeId id;
  final Monitors monitors;
  final ClientPause pause;
  final RecordingObserver observer = new RecordingObserver();
  final Subscriptions subscriptions = new Subscriptions();
  final Session session;
  final Peers peers;
  private final OwnKeys ownKeys;
  final SubscriberService subscribers;
  final Replica replica;
  final Requests requests;
  final ReplicatedKeyspace coordinator;
  final ReadService reads;
  final WriteService writes;
  final ClusterRouting routing;
  final StaleSlotMaps slotMaps;
  final Sessions directClients = new Sessions();
  final Limit limit = new Limit();
  final ScriptCache scripts = new ScriptCache(() -> {});
  final ScriptThreads scriptThreads =
      new ScriptThreads(1, () -> new Dialect("7.2.5"), new Random(1), () -> 0, () -> 60_000L);

  private final FrontEnds cluster;
  private final SettableClock clock;
  private final DiskStore store;
  private final FanOutKeyspace keyspace;
  private final Dispatcher dispatcher;
  private final ForwardService forwardService;

  FrontEnd(FrontEnds cluster, int number, int replicas) {
    this.cluster = cluster;
    clock = cluster.clock;
    monitors = new Monitors(clock);
    pause = new ClientPause(clock);
    session = newSession();
    store = HeapStores.open(CACHE_BYTES, clock, number);
    id = new NodeId(store.actor());
    replica =
        new Replica(
            store, clock, new HybridClock(clock), Deletions.KEEP_TOMBSTONE, ClockPruning.DEFAULT);

    ClusterState state = cluster.ring.join(id);
    DirectNetwork.Link link = cluster.network.linkOf(id);
    Timers timers = new Timers(cluster.nanos::get, () -> {});
    peers = new Peers(state, link, cluster, cluster.nanos::get, RoutingSettings.DEFAULT);
    subscribers = new SubscriberService(peers, subscriptions, clock, _ -> 0);
    requests = new Requests(link, cluster.nanos::get, InFlightLimits.DEFAULT, () -> {});
    coordinator =
        new ReplicatedKeyspace(
            state,
            replica,
            requests,
            timers,
            cluster.iterations,
            link,
            (_, _, _) -> true,
            TestSettings.of(
                true, RequestSettings.DEFAULT.busyWrites()), // these nodes write without leases
            replicas,
            SlotLeases.NONE,
            new UnconfirmedKeys(SlotLeases.NONE, RowAges.NONE),
            new Transactions.Shared());
    reads =
        new ReadService(
            state,
            replica,
            SlotLeases.NONE,
            timers,
            RequestSettings.DEFAULT.requestTimeoutMillis());
    writes =
        new WriteService(
            state, replica, requests, timers, (_, _, _) -> true, (_, _) -> {}, SlotLeases.NONE);

    ownKeys = new OwnKeys(state, replica, _ -> SlotLeases.NONE);
    keyspace = new FanOutKeyspace(peers, coordinator, ownKeys, this::flushAllNodes);
    routing =
        new ClusterRouting(peers, replica, () -> true, coordinator.transactions()::awaitEffects);
    SlotMasters masters = new SlotMasters(state);
    slotMaps = new StaleSlotMaps(masters, directClients);
    subscriptions.ownSlots(masters::isOrWasOwn);
    dispatcher = routingDispatcher(FrontEndCommands.rows(cluster, this));
    forwardService = newForwardService(number);
  }

  /** The flush barrier needs whole nodes, so the simulator tests it. */
  private void flushAllNodes(List<Integer> databases, Completion<Done> done) {
    long upTo =
        cluster.nodes.stream().mapToLong(node -> node.replica.nextHybridTime()).max().orElseThrow();
    Loop.forEach(
        cluster.nodes,
        1,
        (node, flushed) ->
            node.replica
                .keyspace()
                .transactExclusively(
                    view -> {
                      databases.forEach(database -> view.flush(database, upTo));
                      return Done.DONE;
                    },
                    flushed),
        done);
  }

  private Dispatcher routingDispatcher(List<CommandSpec> rows) {
    return new Dispatcher(
        new CommandTable(rows),
        keyspace,
        CommandChecks.withoutLimits(pause, clock),
        new CommandReports(observer, monitors, Audit.NONE, cluster.nanos::get),
        () -> cluster.policy,
        new DirectRouting(
            routing, peers.state(), slotMaps, (node, _) -> peers.state().addressOf(node)),
        null);
  }

  private Dispatcher limitedDispatcher() {
    return Dispatcher.local(
        table(),
        keyspace,
        new CommandChecks(
            AccessControl.withoutLog(),
            pause,
            limit,
            MinReplicas.NONE,
            ClientMemory.unlimited(),
            clock),
        new CommandReports(observer, monitors, Audit.NONE, cluster.nanos::get),
        () -> cluster.policy);
  }

  private ForwardService newForwardService(int number) {
    Metadata metadata = new Metadata(new MemoryDisk(), replica::nextHybridTime, number);
    return new ForwardService(
        peers,
        limitedDispatcher(),
        replica,
        new PeerServices(
            new RemoteTracking(peers, 3, PutListener.NONE, () -> {}),
            ownKeys,
            new AwaitedKeys(cluster, replica),
            subscribers,
            new MetadataExchange(peers, Runnable::run, metadata)),
        clock,
        FrontEnds.DATABASES,
        () -> RequestLimits.DEFAULT);
  }

  public Session newSession() {
    return new Session(
        1, new AbsentConnection("127.0.0.1:50000"), clock.millis(), Account.unrestricted());
  }

  CommandTable table() {
    return dispatcher.table();
  }

  ForwardService service() {
    return forwardService;
  }

  /** Runs a line for the node's client and waits for the reply, as it goes over the wire. */
  public String run(String line) {
    return runAs(session, line);
  }

  /** Runs a line on a dispatcher that knows only one command, and AT. */
  String runWith(CommandSpec spec, String line) {
    List<CommandSpec> rows = new ArrayList<>(new ConsistencyCommands().rows());
    rows.add(spec);
    return DirectClient.run(routingDispatcher(rows), session, line);
  }

  public String runAs(Session client, String line) {
    return DirectClient.run(dispatcher, client, line);
  }

  /**
   * Runs lines as a batch of a pipeline.
   *
   * @return their replies; null if they have to run separately
   */
  @Nullable List<String> runBatch(String... lines) {
    CompletableFuture<List<String>> result = new CompletableFuture<>();
    List<String> replies = new ArrayList<>();
    ReplyTarget target =
        reply -> {
          replies.add(DirectClient.encode(reply, session));
          if (replies.size() == lines.length) {
            result.complete(replies);
          }
        };
    routing.run(
        Stream.of(lines)
            .map(line -> table().command(InlineArguments.split(Bytes.of(line))))
            .map(each ->
                new CheckedCommand(dispatcher, each, null, session, Consistency.QUORUM, target))
            .toList(),
        _ -> result.complete(null));
    return result.orTimeout(60, TimeUnit.SECONDS).join();
  }

  CompletableFuture<Reply> start(Session client, String line) {
    return DirectClient.start(dispatcher, client, line);
  }

  /** This node's copy of a key. */
  Entry localCopy(String key) {
    CompletableFuture<Entry> copy = new CompletableFuture<>();
    replica.stored(new Key(0, Bytes.of(key)), true, completing(stored -> copy.complete(stored)));
    return Objects.requireNonNull(copy.join());
  }

  /** A copy of a key arrives, from another node or as a hint. */
  void arrives(String key, Entry copy) {
    CompletableFuture<Boolean> merged = new CompletableFuture<>();
    replica
        .merges()
        .merge(
            new Key(0, Bytes.of(key)),
            copy,
            UnaryOperator.identity(),
            completing(merged::complete));
    merged.join();
  }

  private static <T> Completion<T> completing(Consumer<T> taker) {
    return new Completion<>() {
      @Override
      public void success(T result) {
        taker.accept(result);
      }

      @Override
      public void failure(Throwable cause) {
        throw new AssertionError(cause);
      }
    };
  }

  public long localSize() {
    return replica.keyspace().size(0);
  }

  @Override
  public void close() {
    scriptThreads.close();
    store.close();
  }

  /** The data limit that the requests of other nodes meet. */
  static final class Limit implements DataLimit {
    final List<Key> uses = new CopyOnWriteArrayList<>();
    volatile boolean awaitsEviction;

    @Override
    public boolean isSet() {
      return awaitsEviction;
    }

    @Override
    public boolean refuses(int database) {
      return false;
    }

    @Override
    public boolean holdsBack(int database) {
      return awaitsEviction;
    }

    @Override
    public boolean countsUses() {
      return false;
    }

    @Override
    public void used(Key key) {
      uses.add(key);
    }
  }
}
