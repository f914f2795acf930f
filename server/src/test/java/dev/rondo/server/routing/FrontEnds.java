package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.forward.Forwarder;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.InFlightLimits;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.quorum.RequestSettings;
import dev.rondo.cluster.replica.PutListener;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replication.ReadService;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.cluster.replication.WriteService;
import dev.rondo.cluster.request.ReplicatedKeyspace;
import dev.rondo.cluster.simulation.ImmediateIterations;
import dev.rondo.cluster.transaction.Transactions;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Iterations;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.cluster.transport.ReadMessages;
import dev.rondo.cluster.transport.Transport;
import dev.rondo.cluster.transport.WriteMessages;
import dev.rondo.cluster.vectorclock.Deletions;
import dev.rondo.resp.InlineArguments;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RequestLimits;
import dev.rondo.server.admin.logbook.Logbook;
import dev.rondo.server.admin.logbook.MemoryFile;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.connection.ConnectionCommands;
import dev.rondo.server.command.connection.Unblocking;
import dev.rondo.server.command.consistency.ConsistencyCommands;
import dev.rondo.server.command.dispatch.CommandObserver;
import dev.rondo.server.command.dispatch.DataLimit;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.durability.LogSync;
import dev.rondo.server.command.durability.Timer;
import dev.rondo.server.command.keys.KeyCommands;
import dev.rondo.server.command.lists.ListCommands;
import dev.rondo.server.command.pubsub.PubSubCommands;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.command.transactions.TransactionCommands;
import dev.rondo.server.edge.acl.AccessLog;
import dev.rondo.server.edge.acl.Account;
import dev.rondo.server.edge.acl.SharedUsers;
import dev.rondo.server.edge.acl.Users;
import dev.rondo.server.edge.consistency.ConsistencyPolicy;
import dev.rondo.server.edge.session.ClientPause;
import dev.rondo.server.edge.session.Monitors;
import dev.rondo.server.edge.session.Session;
import dev.rondo.server.edge.session.Sessions;
import dev.rondo.server.edge.session.Subscriptions;
import dev.rondo.server.feature.blocking.AwaitedKeys;
import dev.rondo.server.feature.functions.Libraries;
import dev.rondo.server.feature.functions.MemoryCatalogStore;
import dev.rondo.server.feature.tracking.TrackedKeys;
import dev.rondo.storage.Completion;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.version.HybridClock;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Some nodes in one process: real command tables, dispatchers, coordinators and stores. Messages
 * are delivered directly, with faults that the test injects. Waiting between attempts only advances
 * the clock.
 */
final class FrontEnds implements AutoCloseable {
  static final int DATABASES = 16;

  private static final int CACHE_BYTES = 4 << 20;
  private static final int FIRST_PORT = 7000;

  /** What becomes of the next forwarded request instead of its success. */
  enum Fault {
    /** It never arrives. */
    UNAVAILABLE,
    /** Too much waits for the other node already. */
    OVERLOADED,
    /** It never arrives, but the sender does not know that. */
    LOST,
    /** It runs when the test says so, a second late. */
    DELAYED,
    /** It runs, and the answer is lost. */
    ANSWER_LOST,
    /** All is well this time. */
    NONE
  }

  /** A request that one node handed to another. */
  record Forwarded(NodeId from, NodeId to) {}

  final SettableClock clock = new SettableClock();
  final List<Node> nodes = new ArrayList<>();
  final Set<NodeId> dead = new HashSet<>();
  final Set<NodeId> laggards = new HashSet<>();

  final Map<NodeId, String> centres = new HashMap<>();
  final List<Forwarded> forwarded = new CopyOnWriteArrayList<>();
  final Deque<Fault> mishaps = new ArrayDeque<>();
  final List<Long> waits = new ArrayList<>();

  /** Runs when a request waits before another attempt. */
  Runnable whileWaiting = () -> {};

  /** Runs before the sender learns of {@link Fault#ANSWER_LOST}. */
  Runnable whileAnswerIsLost = () -> {};

  /** Runs the command of {@link Fault#DELAYED}. */
  Runnable delayed = () -> {};

  /** Whether PUBSUB counts the clients of all nodes. */
  boolean countsAllNodes = true;

  /** Whether the further replicas of a slot are the nodes before its primary. */
  boolean walksBackwards;

  ConsistencyPolicy policy = ConsistencyPolicy.of(Consistency.QUORUM);

  private final int replicas;
  final AtomicLong nanos = new AtomicLong();

  FrontEnds(Path directory, int nodeCount, int replicas) {
    this.replicas = replicas;
    for (int i = 0; i < nodeCount; i++) {
      nodes.add(new Node(i, directory.resolve("node" + i)));
    }
  }

  Node node(int i) {
    return nodes.get(i);
  }

  /** The replicas of a slot: each node is the primary of an equal share of the slots. */
  private List<NodeId> replicasOf(int slot) {
    int primary = slot * nodes.size() / Slots.COUNT;
    List<NodeId> all = new ArrayList<>();
    for (int i = 0; i < Math.min(replicas, nodes.size()); i++) {
      all.add(nodes.get(Math.floorMod(primary + (walksBackwards ? -i : i), nodes.size())).id);
    }
    return all;
  }

  /** A key that a given node coordinates while all are live. */
  String keyOf(Node node, String name) {
    for (int i = 0; ; i++) {
      String key = name + i;
      if (replicasOf(Slots.of(Bytes.of(key))).get(0).equals(node.id)) {
        return key;
      }
    }
  }

  private Node byId(NodeId id) {
    return nodes.stream().filter(node -> node.id.equals(id)).findAny().orElseThrow();
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.store.close());
  }

  /** One node and a client of it. */
  final class Node implements ClusterState, Forwarder, Scheduler, Transport {
    final NodeId id;
    final Monitors monitors = new Monitors(clock);
    final ClientPause pause = new ClientPause(clock);
    final List<String> rejected = new CopyOnWriteArrayList<>();
    final List<String> completed = new CopyOnWriteArrayList<>();
    final Subscriptions subscriptions = new Subscriptions();
    final Session session;
    final Peers peers = new Peers(this, this, this, nanos::get, RoutingSettings.DEFAULT);
    private final NodeAddress address;
    private final DiskStore store;
    final Replica replica;
    private final Requests requests;
    private final Timers timers;
    private final ReplicatedKeyspace coordinator;
    private final ReadService reads;
    private final WriteService writes;
    private final ForwardService forwardService;
    private final Dispatcher dispatcher;

    Node(int number, Path directory) {
      this.address = new NodeAddress("127.0.0.1", FIRST_PORT + number);
      this.store =
          DiskStore.open(
              new StoreSettings(
                  directory, DATABASES, StoreSettings.Fsync.NO, CACHE_BYTES, CACHE_BYTES, 0, 1),
              clock,
              new Random(number));
      this.id = new NodeId(store.actor());
      this.replica = new Replica(store, clock, new HybridClock(clock), Deletions.KEEP_TOMBSTONE);
      this.timers = new Timers(nanos::get, () -> {});
      this.requests = new Requests(this, nanos::get, InFlightLimits.DEFAULT, () -> {});
      this.session = newSession();
      coordinator =
          new ReplicatedKeyspace(
              this,
              replica,
              requests,
              timers,
              iterations,
              this,
              (target, key, row) -> true,
              RequestSettings.DEFAULT,
              replicas,
              SlotLeases.NONE,
              new UnconfirmedKeys(SlotLeases.NONE));
      FanOutKeyspace keyspace = new FanOutKeyspace(peers, coordinator, replica);
      CommandTable table = new CommandTable(rows());
      ClusterRouting routing = new ClusterRouting(peers, replica, () -> true);
      CommandObserver observer = observer();
      reads = new ReadService(this, replica, SlotLeases.NONE);
      writes =
          new WriteService(
              this,
              replica,
              requests,
              timers,
              (target, key, row) -> true,
              (slot, epoch) -> {},
              SlotLeases.NONE);
      dispatcher =
          new Dispatcher(
              table,
              keyspace,
              observer,
              monitors,
              pause,
              clock,
              nanos::get,
              () -> policy,
              routing,
              null,
              DataLimit.NONE,
              new AccessControl(new AccessLog(clock, () -> 0), session -> ""));
      Libraries libraries =
          new Libraries(new MemoryCatalogStore(), replica::nextHybridTime, number);
      SharedUsers sharedUsers =
          new SharedUsers(
              new Users(() -> "", () -> false),
              new MemoryCatalogStore(),
              replica::nextHybridTime,
              number,
              Runnable::run);
      forwardService =
          new ForwardService(
              new Dispatcher(
                  table, keyspace, observer, monitors, pause, clock, nanos::get, () -> policy),
              new Dispatcher(
                  table,
                  replica.keyspace(),
                  observer,
                  monitors,
                  pause,
                  clock,
                  nanos::get,
                  () -> policy),
              replica,
              pause,
              new RemoteTracking(peers, 3, PutListener.NONE, () -> {}),
              clock,
              DATABASES,
              () -> RequestLimits.DEFAULT,
              RoutingSettings.DEFAULT,
              List.of(
                  new KeyspaceService(
                      replica, new AwaitedKeys(this, replica), pause, clock, DATABASES),
                  new SubscriberService(subscriptions),
                  new SharedEventSetting(peers, replica::nextHybridTime, setting -> {}),
                  CatalogExchange.ofLibraries(peers, Runnable::run, libraries),
                  CatalogExchange.ofUsers(peers, Runnable::run, sharedUsers),
                  CatalogExchange.ofLogbook(
                      peers,
                      Runnable::run,
                      new Logbook(
                          new MemoryFile(), replica::nextHybridTime, peers.state().self()))));
    }

    Session newSession() {
      return new Session(
          1, new ForwardedConnection("127.0.0.1:50000"), clock.millis(), Account.unrestricted());
    }

    private CommandObserver observer() {
      return new CommandObserver() {
        @Override
        public void completed(Invocation call, long elapsedNanos, @Nullable String error) {
          completed.add(call.spec().name());
        }

        @Override
        public void errorReplied(String error) {}

        @Override
        public void rejected(@Nullable CommandSpec spec, String error) {
          rejected.add(error);
        }

        @Override
        public void lookedUp(boolean found) {}
      };
    }

    private List<CommandSpec> rows() {
      List<CommandSpec> rows = new ArrayList<>(new StringCommands(() -> 512L << 20).rows());
      rows.addAll(new TransactionCommands().rows());
      rows.addAll(new ListCommands().rows());
      rows.addAll(new ConsistencyCommands().rows());
      rows.addAll(
          new PubSubCommands(subscriptions, new ClusterBroadcast(peers), () -> countsAllNodes)
              .rows());
      rows.addAll(
          new ConnectionCommands(
                  () -> "7.2.0",
                  true,
                  DATABASES,
                  new Users(() -> "", () -> false),
                  new Sessions(),
                  new TrackedKeys(new Sessions(), () -> 0),
                  monitors,
                  new Subscriptions(),
                  pause,
                  Unblocking.NONE,
                  clock)
              .rows());
      rows.addAll(
          new KeyCommands(DATABASES, clock, new Random(1), key -> -1, this::after, new NoLog())
              .rows());
      return rows;
    }

    /** A command that waits takes no time but that of the clock. */
    private void after(long millis, Runnable task) {
      clock.advanceMillis(millis);
      whileWaiting.run();
      task.run();
    }

    CommandTable table() {
      return dispatcher.table();
    }

    ForwardService service() {
      return forwardService;
    }

    /** Runs a line for the node's client and waits for the reply, as it goes over the wire. */
    String run(String line) {
      return runAs(session, line);
    }

    /** Runs a line on a dispatcher that knows only one command, and AT. */
    String runWith(CommandSpec spec, String line) {
      List<CommandSpec> rows = new ArrayList<>(new ConsistencyCommands().rows());
      rows.add(spec);
      Dispatcher own =
          new Dispatcher(
              new CommandTable(rows),
              dispatcher.keyspace(),
              observer(),
              monitors,
              pause,
              clock,
              nanos::get,
              () -> policy,
              new ClusterRouting(peers, replica, () -> true),
              null,
              DataLimit.NONE,
              dispatcher.access());
      CompletableFuture<Reply> answer = new CompletableFuture<>();
      own.dispatch(
          session, own.table().command(InlineArguments.split(Bytes.of(line))), answer::complete);
      return encode(answer.orTimeout(30, TimeUnit.SECONDS).join(), session);
    }

    String runAs(Session client, String line) {
      CompletableFuture<Reply> answer = start(client, line);
      return encode(answer.orTimeout(30, TimeUnit.SECONDS).join(), client);
    }

    CompletableFuture<Reply> start(Session client, String line) {
      CompletableFuture<Reply> answer = new CompletableFuture<>();
      dispatcher.dispatch(
          client,
          table().command(InlineArguments.split(Bytes.of(line))),
          reply -> {
            if (!answer.complete(reply)) {
              throw new IllegalStateException("answered twice: " + line);
            }
          });
      return answer;
    }

    /** What this node's own copy of the keys has, as GET would answer. */
    /** This node's copy of a key. */
    Entry localCopy(String key) {
      CompletableFuture<Entry> copy = new CompletableFuture<>();
      replica.stored(new Key(0, Bytes.of(key)), true, completing(stored -> copy.complete(stored)));
      return Objects.requireNonNull(copy.join());
    }

    /** A copy of a key arrives, from another node or as a hint. */
    void arrives(String key, Entry copy) {
      CompletableFuture<Boolean> merged = new CompletableFuture<>();
      replica.merges().merge(new Key(0, Bytes.of(key)), copy, completing(merged::complete));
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

    long localSize() {
      return replica.keyspace().size(0);
    }

    // What the cluster looks like from here.

    @Override
    public NodeId self() {
      return id;
    }

    @Override
    public long epoch() {
      return 1;
    }

    @Override
    public List<NodeId> replicas(int slot) {
      return replicasOf(slot);
    }

    @Override
    public Iterable<NodeId> fallbacks(int slot) {
      List<NodeId> own = replicasOf(slot);
      return nodes.stream().map(node -> node.id).filter(node -> !own.contains(node)).toList();
    }

    @Override
    public boolean isLive(NodeId node) {
      return node.equals(id) || !dead.contains(node);
    }

    @Override
    public boolean isCaughtUp(NodeId node) {
      return !laggards.contains(node);
    }

    @Override
    public @Nullable NodeAddress addressOf(NodeId node) {
      return byId(node).address;
    }

    @Override
    public String dataCentreOf(NodeId node) {
      return centres.getOrDefault(node, "");
    }

    // How it reaches the others.

    @Override
    public void forward(NodeId to, byte[] command, Completion<byte[]> done) {
      if (Transactions.isRequest(command)) {
        byId(to).coordinator.transactions().answer(command, done);
        return;
      }
      forwarded.add(new Forwarded(id, to));
      Fault mishap = dead.contains(to) ? Fault.UNAVAILABLE : mishaps.poll();
      if (mishap == Fault.UNAVAILABLE) {
        done.failure(new ClusterException(ClusterException.Kind.UNAVAILABLE, "unsent"));
      } else if (mishap == Fault.OVERLOADED) {
        done.failure(new ClusterException(ClusterException.Kind.OVERLOADED, "too much waits"));
      } else if (mishap == Fault.DELAYED) {
        delayed = () -> byId(to).service().run(command, 2000, 1000, unheard());
        done.failure(new ClusterException(ClusterException.Kind.TIMEOUT, "no answer"));
      } else if (mishap == Fault.LOST) {
        done.failure(new ClusterException(ClusterException.Kind.TIMEOUT, "no answer"));
      } else {
        byId(to).service().run(command, 2000, 0, mishap == Fault.ANSWER_LOST ? losing(done) : done);
      }
    }

    private static Completion<byte[]> unheard() {
      return new Completion<>() {
        @Override
        public void success(byte[] reply) {}

        @Override
        public void failure(Throwable cause) {}
      };
    }

    private Completion<byte[]> losing(Completion<byte[]> done) {
      return new Completion<>() {
        @Override
        public void success(byte[] reply) {
          whileAnswerIsLost.run();
          done.failure(new ClusterException(ClusterException.Kind.TIMEOUT, "no answer"));
        }

        @Override
        public void failure(Throwable cause) {
          done.failure(cause);
        }
      };
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
      waits.add(delayMillis);
      nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(delayMillis));
      whileWaiting.run();
      task.run();
      return () -> {};
    }

    @Override
    public boolean send(NodeAddress to, ConnectionClass connectionClass, Message message) {
      Node other = nodes.get(to.port() - FIRST_PORT);
      if (dead.contains(other.id)) {
        return false;
      }
      if (message instanceof ReadMessages.Read read) {
        other.reads.read(id, read, reply -> requests.replied(other.id, reply));
      } else if (message instanceof WriteMessages.Batch write) {
        other.writes.write(id, write, reply -> requests.replied(other.id, reply));
      } else if (message instanceof WriteMessages.Write write) {
        other.writes.write(id, write, reply -> requests.replied(other.id, reply));
      } else {
        throw new IllegalArgumentException("not expected: " + message);
      }
      return true;
    }

    @Override
    public void forget(NodeAddress node) {}

    @Override
    public void reset(NodeAddress node) {}
  }

  /** One for all nodes, which call each other directly. */
  private final Iterations iterations = new ImmediateIterations();

  static String encode(Reply reply, Session client) {
    ReplyBuffer buffer = ReplyBuffer.pooled();
    reply.writeTo(new ReplyWriter(buffer, client.respVersion()));
    return Bytes.text(buffer.takeBytes());
  }

  private static final class NoLog implements LogSync {
    @Override
    public boolean isSynced() {
      return true;
    }

    @Override
    public void whenSynced(Runnable task) {
      task.run();
    }
  }
}
