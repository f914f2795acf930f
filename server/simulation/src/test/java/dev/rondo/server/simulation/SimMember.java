package dev.rondo.server.simulation;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.membership.gossip.Affiliation;
import dev.rondo.cluster.membership.gossip.LeaseClaim;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Contact;
import dev.rondo.cluster.network.transport.Inbox;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.RelayMessages;
import dev.rondo.cluster.network.transport.Transport;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.node.NodeSettings;
import dev.rondo.cluster.node.World;
import dev.rondo.cluster.placement.share.Demand;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.simulation.SimNode;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.cluster.time.ClusterClock;
import dev.rondo.cluster.upgrade.ClusterVersion;
import dev.rondo.server.edge.net.PipelineOrder;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.routing.ClusterRouting;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.RangeLimits;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.RowVersion;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A whole {@link Node} with its {@link SimFrontEnd}, on a simulated machine with a disk.
 *
 * <p>Replies that need a commit leave the process only after it; some are delayed a moment, as at
 * the end of a burst.
 */
final class SimMember implements Inbox {
  /** The prefix of the keys that have the rule {@code deletion=final}. */
  static final String FINAL_DELETION = "final:";

  /** A part of the keys that have the rule {@code counter=sum}. */
  static final String COUNTER = "sum:";

  /** One in so many answers waits for a burst to end. */
  private static final int BURST = 3;

  private static final int TICK_MILLIS = 200;

  /** So small that a dozen elements need several steps, and drafts. */
  private static final RangeLimits RANGES = new RangeLimits(0, 2, 4, 1000, 2500);

  final SimNode machine;
  final SimDisk disk;
  String rack = "";

  /** Those of its latest run. */
  HintStore hints;

  PipelineOrder.Mode pipelineOrder = PipelineOrder.Mode.CONNECTION;

  /** What the node reports from its next start on. */
  int protocolVersion = ClusterVersion.CURRENT;

  /** Whether it pulls metadata from its next start on. Most scenarios count or drop messages. */
  boolean sharesMetadata;

  /** Adds parts to each run of the node. */
  BiConsumer<SimMember, Replica> afterStart = (_, _) -> {};

  private final Simulation simulation;
  private final History history;
  private final Witnesses witnesses;
  private final Set<SimConnection> busy = new LinkedHashSet<>();
  private final Map<Level, SimConnection> shared = new HashMap<>();
  private final Supplier<NodeSettings> settings;
  private final List<NodeAddress> seeds;
  private final int slowPercent;

  /** Whether the node acts as if most clients used its direct port, so that it wants its slots. */
  boolean hasClusterClients;

  final SimCpu cpu;

  boolean hasSentinelClients;

  /** Commands that the node counts in each second, without the cost of simulating them. */
  int countedCommands;

  /** Whether the commands count as reads. */
  boolean onlyReads;

  /** Whether other clients have taken most of the memory for transactions. */
  boolean isMemoryScarce;

  /** The rule for the deletions of most keys; null for none. */
  @Nullable Boolean areDeletionsFinal;

  /** How often the clock of commands jumps when it is read, so that batches end early. */
  int slowCommandPercent;

  /** For how long the node retains flushed rows, from its next start on. */
  long undoMillis = 30 * 60_000;

  private final String dataCentre;
  private final RandomGenerator random;

  private final SentWrites writes;
  private final LongRequests longRequests;

  private NodeAddress announced;
  private @Nullable Node node;
  private @Nullable SimFrontEnd frontEnd;
  private @Nullable WatchedStore store;
  private @Nullable SimIterations iterations;
  private @Nullable StoreProbe probe;
  private @Nullable ClusterClock clock;
  private @Nullable HybridClock hybridClock;
  private @Nullable SimEviction eviction;

  /** Until when, in virtual time, this process stood still. */
  private long stoodStillUntilNanos;

  SimMember(
      Simulation simulation,
      SimNode machine,
      History history,
      Witnesses witnesses,
      Supplier<NodeSettings> settings,
      List<NodeAddress> seeds,
      int slowPercent,
      String dataCentre) {
    this.simulation = simulation;
    this.machine = machine;
    this.history = history;
    this.witnesses = witnesses;
    this.settings = settings;
    this.seeds = seeds;
    this.slowPercent = slowPercent;
    this.dataCentre = dataCentre;
    this.random = simulation.newRandom();
    this.disk = new SimDisk(machine.id().actor(), simulation.newRandom(), slowPercent);
    this.announced = machine.address();
    this.cpu = new SimCpu(simulation, machine);
    this.writes = new SentWrites(simulation, history);
    this.longRequests = new LongRequests(machine, this::breakConnection);
  }

  NodeId id() {
    return machine.id();
  }

  String dataCentre() {
    return dataCentre;
  }

  /** The node that runs. */
  Node node() {
    if (node == null) {
      throw new IllegalStateException("node " + id() + " does not run");
    }
    return node;
  }

  WatchedStore store() {
    if (store == null) {
      throw new IllegalStateException("node " + id() + " does not run");
    }
    return store;
  }

  StoreProbe probe() {
    return Objects.requireNonNull(probe, "the node does not run");
  }

  /** What this node has of a key and cannot lose any more. */
  @Nullable Entry committed(Key key) {
    return disk.committed().row(key);
  }

  /** What this node has of a key. */
  @Nullable Entry applied(Key key) {
    return probe().row(key);
  }

  /** Changes what this node has of a key, or removes it, without the node noticing. */
  void alter(Key key, @Nullable Entry entry) {
    probe().alter(key, entry);
  }

  /** The keys whose rows are known to be damaged. */
  List<Key> unreadable() {
    return List.copyOf(probe().store().unreadable());
  }

  /** Makes what this node has of a key unreadable; false when it has nothing, or that is so. */
  boolean damage(Key key) {
    Entry stored = applied(key);
    boolean isThere = stored != null && !stored.isUnreadable();
    if (isThere) {
      probe().store().unload(key);
      disk.damage(key);
      var _ = applied(key); // so the store knows of it
    }
    return isThere;
  }

  /** Removes a row from memory, so that the next read needs the disk. */
  void unload(Key key) {
    probe().store().unload(key);
  }

  /** Does this node's part of FLUSHALL. */
  void flush(long upTo) {
    probe().flush(upTo);
  }

  /** The flush time that this running node has stored. */
  long flushedUpTo() {
    return store().flushedUpTo(0);
  }

  /** How many reads of this run of the node have waited for the disk. */
  long diskReads() {
    return probe().store().diskReads();
  }

  /** The versions of all that this node has. */
  NavigableMap<Key, Entry> rows() {
    return probe().rows().or(() -> disk.committed().rows()).orElseThrow();
  }

  /** As in service, expired keys are deleted as soon as a time has certainly passed. */
  private void beginExpiry(DiskStore opened, ClusterClock time) {
    if (time.certainMillis() > 0) {
      opened.expireUpTo(time::certainMillis);
    } else {
      var _ = machine.scheduler().schedule(TICK_MILLIS, () -> beginExpiry(opened, time));
    }
  }

  /** Whether a client would be sent here: the node runs, and is a member of its ring. */
  boolean isServing() {
    Ring ring = node == null ? null : node.ring();
    return ring != null && ring.contains(id());
  }

  /**
   * As {@link #isServing}; but the operator sends no clients to a node that warns of its cluster.
   */
  boolean takesClients() {
    return isServing() && !FormedRings.isLeftOver(this);
  }

  /** The time that this running node uses. */
  long timeMillis() {
    return Objects.requireNonNull(clock).millis();
  }

  /** The eviction of this run of the node. It has no limit at first. */
  SimEviction eviction() {
    if (eviction == null) {
      eviction =
          new SimEviction(
              node(),
              store(),
              machine.scheduler(),
              Objects.requireNonNull(clock),
              Objects.requireNonNull(hybridClock),
              simulation.newRandom());
    }
    return eviction;
  }

  /** The milliseconds of this running node's hybrid time. */
  long hybridMillis() {
    return Objects.requireNonNull(hybridClock).now().millisWithLead();
  }

  /** Lets this running node's hybrid time jump ahead. */
  void observe(long millis) {
    Objects.requireNonNull(hybridClock).observe(HybridClock.ofMillis(millis));
  }

  /** Whether this node runs, and goes by a time that the nodes agreed on. */
  boolean isTimeAgreed() {
    return clock != null && clock.isAgreed();
  }

  // Its life.

  /** From its next start on, the node announces another address. */
  void announce(NodeAddress address) {
    announced = address;
  }

  /** An event loop that is saturated and idle in turns, so that compression is deferred. */
  private static LongSupplier busyHalfOfTheTime(LongSupplier nanoClock) {
    long turnNanos = 3_000_000_000L;
    return () -> {
      long now = nanoClock.getAsLong();
      return Math.floorDiv(now, 2 * turnNanos) * turnNanos
          + Math.min(turnNanos, Math.floorMod(now, 2 * turnNanos));
    };
  }

  void start() {
    machine.start(self -> {
      ClusterClock time = new ClusterClock(self.wallClock(), self.nanoClock());
      SimThreads threads =
          new SimThreads(self.scheduler(), self.nanoClock(), simulation.newRandom());
      DiskStore real = disk.open(time, threads);
      real.flushedRows().retainFor(undoMillis);
      // as if there were always clients; the budget's own thread shows their delay
      real.budget().follow(List.of(), self.nanoClock());
      real.budget().saturation().follow(List.of(busyHalfOfTheTime(self.nanoClock())));
      probe = new StoreProbe(real, threads);
      WatchedStore opened =
          new WatchedStore(probe, disk, simulation, self.scheduler(), slowPercent, watcher());
      hints = opened.hints();
      iterations = new SimIterations(self, opened, random);
      Replica replica =
          new Replica(
              opened, time, new HybridClock(time), Deletions.KEEP_TOMBSTONE, ClockPruning.DEFAULT);
      replica.encoding().rangeLimits(RANGES);
      replica
          .generations()
          .finalDeletionOf(key ->
              SimCommand.text(key.bytes()).startsWith(FINAL_DELETION)
                  ? Boolean.TRUE
                  : areDeletionsFinal);
      replica
          .generations()
          .sumCountersOf(key -> SimCommand.text(key.bytes()).contains(COUNTER) ? true : null);
      clock = time;
      hybridClock = replica.hybridClock();
      store = opened;
      node =
          new Node(
              settings.get(),
              member(),
              seeds,
              replica,
              (command, timeoutMillis, lateMillis, fence, done) ->
                  cpu.run(
                      true, () -> frontEnd().run(command, timeoutMillis, lateMillis, fence, done)),
              new World(
                  transport(self.transport(), opened),
                  iterations,
                  self.scheduler(),
                  self.nanoClock(),
                  time,
                  simulation.newRandom(),
                  opened,
                  opened.hints(),
                  disk.ring,
                  disk.taken,
                  disk.leftovers,
                  disk.rollbackCounters,
                  disk.merge,
                  disk.clock,
                  disk.flush,
                  disk.flushRings,
                  disk.regions,
                  Runnable::run,
                  List.of()));
      frontEnd =
          new SimFrontEnd(
              node,
              replica,
              self,
              disk.metadata,
              time,
              witnesses,
              () -> !isMemoryScarce || random.nextBoolean(),
              () -> slowCommandPercent > 0 && random.nextInt(100) < slowCommandPercent);
      node.follow(demand(frontEnd.routing));
      node.start();
      if (sharesMetadata) {
        frontEnd.shareMetadata();
      }
      afterStart.accept(this, replica);
      beginExpiry(real, time);
      return this;
    });
  }

  private Supplier<Demand> demand(ClusterRouting routing) {
    AtomicLong counted = new AtomicLong();
    AtomicLong reads = new AtomicLong();
    AtomicLong direct = new AtomicLong();
    AtomicLong last = new AtomicLong();
    return () -> {
      long commands =
          routing.localCommands()
              + routing.forwardedCommands()
              + counted.addAndGet(countedCommands / 2 + (hasClusterClients ? 1 : 0));
      long fresh = commands - last.getAndSet(commands);
      double load = cpu.load();
      return new Demand(
          commands,
          reads.addAndGet(onlyReads ? fresh : 0),
          direct.addAndGet(hasClusterClients ? fresh : 0),
          hasSentinelClients,
          load,
          Math.max(load, cpu.foreignLoad));
    };
  }

  /** Runs the directory as a single node for a moment, which stores some strings. */
  void runAlone(Map<String, String> strings, Consumer<Metadata> changes) {
    runAlone(strings, changes, false);
  }

  /**
   * @param wasFlushed whether the directory also has the flush time of a cluster
   */
  void runAlone(Map<String, String> strings, Consumer<Metadata> changes, boolean wasFlushed) {
    Simulation aside = new Simulation(random.nextLong()); // so that no time passes for the cluster
    SingleNodeRun.run(this, aside, strings, changes, wasFlushed);
    forgetProcess();
  }

  private WatchedStore.Watcher watcher() {
    WatchedStore.Watcher ofHistory = history.watcher(id());
    return new WatchedStore.Watcher() {
      @Override
      public void begins() {
        ofHistory.begins();
      }

      @Override
      public Runnable puts(Key key, @Nullable Entry before, Entry after) {
        if (hasMade(key, after.version())) {
          writes.changed(key, writesWait());
        }
        return ofHistory.puts(key, before, after);
      }
    };
  }

  /** All leaseholders share one actor, so the lease shows which node made a leased version. */
  private boolean hasMade(Key key, RowVersion version) {
    return version.ballot(id().actor()) != 0
        || (node != null
            && version.ballot(node.state().leasedActor()) != 0
            && id().equals(node.leases().leaseholder(key.slot())));
  }

  private boolean writesWait() {
    return (iterations != null && iterations.isOpen())
        || (node != null
            && Stream.of(Level.Named.QUORUM, Level.Named.LOCAL_QUORUM)
                .anyMatch(level -> node.keyspace().of(level).queues().defersAny()));
  }

  private Member member() {
    return new Member(
        id(),
        machine.wallClock().millis(),
        0,
        MemberState.JOINING,
        announced,
        announced,
        rack,
        dataCentre,
        100,
        0,
        protocolVersion,
        0,
        0,
        false,
        LeaseShare.FULL,
        0,
        Affiliation.NONE,
        LeaseClaim.NONE);
  }

  /** Begins a commit when a message leaves, and remembers the writes that are in flight. */
  private Transport transport(Transport network, WatchedStore opened) {
    return new Transport() {
      @Override
      public boolean send(
          NodeAddress to,
          @Nullable NodeId addressee,
          ConnectionClass connectionClass,
          Message message) {
        opened.afterCommit(() -> {});
        writes.sent(
            message instanceof RelayMessages.Relay relay && relay.from().equals(id())
                ? relay.message()
                : message);
        longRequests.sent(to, message);
        return network.send(to, addressee, connectionClass, message);
      }

      @Override
      public @Nullable Contact contact(NodeAddress address) {
        return network.contact(address);
      }

      @Override
      public void reset(NodeAddress address) {
        // what is on its way comes late or never here as it is
      }

      @Override
      public void forget(NodeAddress address) {
        network.forget(address);
      }
    };
  }

  private void breakConnection(NodeAddress to) {
    node().members().members().stream()
        .filter(member -> member.busAddress().equals(to))
        .forEach(member -> disconnected(member.id(), member.busAddress()));
  }

  /** The process ends and its peers notice. */
  void crash() {
    forgetProcess();
    machine.crash();
  }

  /** The machine is gone without closing its connections; what was committed stays on its disk. */
  void vanish() {
    forgetProcess();
    machine.vanish();
  }

  /** The machine loses its power, and with it what was not forced to the disk. */
  void losePower() {
    vanish();
    history.onlyRepairFinds(disk.losePower());
  }

  private void forgetProcess() {
    history.onlyRepairFinds(disk.loseProcess());
    writes.lose(writesWait());
    iterations = null;
    busy.forEach(SimConnection::breakOff);
    busy.clear();
    shared.clear();
    longRequests.clear();
    node = null;
    frontEnd = null;
    store = null;
    probe = null;
    eviction = null;
    clock = null;
  }

  void pause() {
    machine.pause();
  }

  void suspend() {
    machine.suspend();
  }

  /** The tasks of this run's store take so much longer; 0 ends that. */
  void slowDisk(long millis) {
    ifRunning(() -> probe().threads().diskMillis = millis);
  }

  /** For some time the process stands still for 150 of each 200 ms, as under a CPU limit. */
  void throttle(Duration duration) {
    for (long millis = 0; millis < duration.toMillis(); millis += 200) {
      var _ = simulation.after(Duration.ofMillis(millis).toNanos(), "throttle", this::pauseBriefly);
    }
  }

  private void pauseBriefly() {
    if (machine.isRunning() && !machine.isPaused()) {
      pause();
      var _ = simulation.after(Duration.ofMillis(150).toNanos(), "unthrottle", this::resume);
    }
  }

  /** Begins a graceful shutdown, at whose end the process exits. */
  void shutDown() {
    node()
        .handOver(() -> {
          node().stop();
          var _ = machine.scheduler().schedule(1, this::crash);
        });
  }

  /** From now on commits that the node waits for never end. */
  void hangDisk() {
    store().hang();
  }

  void ifRunning(Runnable action) {
    if (machine.isRunning()) {
      action.run();
    }
  }

  void resumeIfPaused() {
    if (machine.isPaused()) {
      resume();
    }
  }

  void resume() {
    stoodStillUntilNanos = simulation.nowNanos();
    machine.resume();
  }

  /** Whether this process ran all the time since a moment of virtual time. */
  boolean ranSince(long nanos) {
    return machine.isRunning() && !machine.isPaused() && stoodStillUntilNanos < nanos;
  }

  // What comes from other nodes.

  @Override
  public void receive(NodeId from, Message message, ReplyTo replyTo) {
    longRequests.received(message);
    if (message instanceof Message.Reply reply) {
      writes.received(reply);
    }
    node()
        .inbox()
        .receive(
            from,
            message,
            reply -> {
              longRequests.replied(message, reply);
              reply(reply.needsCommit(), () -> replyTo.send(reply));
            });
  }

  @Override
  public void disconnected(NodeId peer, NodeAddress address) {
    node().inbox().disconnected(peer, address);
  }

  /** Lets a reply leave the process. */
  void reply(boolean needsCommit, Runnable leaving) {
    WatchedStore current = store();
    Runnable commit = needsCommit ? () -> current.afterCommit(leaving) : leaving;
    if (random.nextInt(BURST) == 0) {
      var _ = machine.scheduler().schedule(random.nextInt(2), commit);
    } else {
      commit.run();
    }
  }

  // What clients want.

  /** Connects a client; the node must run. */
  SimConnection connect(Witness witness, Level level) {
    return new SimConnection(this, frontEnd(), witnesses, witness, level);
  }

  /** The connection that all clients of a level share during this run of the node. */
  SimConnection sharedConnection(Level level) {
    return shared.computeIfAbsent(level, _ -> connect(Witness.NONE, level));
  }

  /** A connection waits for a reply. */
  void isBusy(SimConnection connection) {
    busy.add(connection);
  }

  void isIdle(SimConnection connection) {
    busy.remove(connection);
  }

  /** Whether a front end belongs to the present run. */
  boolean runs(SimFrontEnd other) {
    return other.equals(frontEnd);
  }

  SimFrontEnd frontEnd() {
    return Objects.requireNonNull(frontEnd, "the node does not run");
  }

  @Override
  public String toString() {
    return id().toString().substring(14);
  }
}
