package dev.rondo.server.simulation;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.MembershipConfig;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.node.NodeSettings;
import dev.rondo.cluster.placement.ringchange.ForgetResult;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.cluster.placement.share.ShareSettings;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.request.coordinator.TestSettings;
import dev.rondo.cluster.request.quorum.RequestSettings;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.simulation.Bottleneck;
import dev.rondo.cluster.simulation.Frames;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.SimNetwork;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.edge.net.PipelineOrder;
import dev.rondo.storage.Effort;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Several whole nodes in one simulation. The first ones are the seeds. */
final class SimCluster {
  static final int REPLICAS = 3;

  private static final int JOIN_PATIENCE_MILLIS = 5_000;

  final Simulation simulation;
  final SimNetwork network;
  final History history;
  final List<SimMember> members = new ArrayList<>();

  /** Those that have left the ring and are not to come back. */
  final Set<SimMember> left = new HashSet<>();

  /** The setting cluster-bootstrap-quorum of the nodes that start from now on. */
  boolean needsSeedMajority = true;

  /** Of the nodes that start from now on. */
  ShareSettings shares;

  private boolean sharesMetadata;

  /** Adds parts to each node that starts from now on. */
  BiConsumer<SimMember, Replica> afterStart = (_, _) -> {};

  /** Receives the keys of atomic records that a node keeps although it cannot prove them whole. */
  Consumer<Key> whenUnproven = _ -> {};

  /** Clients that were ever started. */
  int clients;

  /** Storms of {@link Faults} that were ever started. */
  int storms;

  /** When the last client stops sending. */
  private long clientsEndNanos;

  /** Of each key, in each data centre. */
  final int replicas;

  private final Witnesses witnesses = new Witnesses();
  private final Builder options;
  private final Map<String, Bottleneck> wans = new HashMap<>();

  /** Whether one node holds all leases throughout. */
  boolean staysGathered;

  /** The level of the clients that choose none. */
  Level level = Level.Named.QUORUM;

  /** Whether the clients of a node share one connection, as the threads of a Lettuce client do. */
  boolean sharesConnections;

  /**
   * By default there is one seed, one data centre and no slow store. The settings are the
   * product's.
   */
  static final class Builder {
    private final Simulation simulation;
    private final int nodes;
    private int seeds = 1;
    private int replicas = REPLICAS;
    private List<String> centres = List.of("");
    private List<String> racks = List.of("");
    private Duration wanDelay = Duration.ZERO;
    private PipelineOrder.Mode pipelineOrder = PipelineOrder.Mode.CONNECTION;
    private boolean sloppy = RequestSettings.DEFAULT.sloppy();
    private ShareSettings shares = ShareSettings.DEFAULT;
    private boolean gathered;
    private int slowPercent;
    private RepairSettings repair = RepairSettings.DEFAULT;

    private Builder(Simulation simulation, int nodes) {
      this.simulation = simulation;
      this.nodes = nodes;
    }

    Builder seeds(int seeds) {
      this.seeds = seeds;
      return this;
    }

    Builder replicas(int replicas) {
      this.replicas = replicas;
      return this;
    }

    /** The nodes are in these data centres in turn. */
    Builder centres(List<String> centres) {
      this.centres = centres;
      return this;
    }

    /** The nodes of each data centre are in these racks in turn. */
    Builder racks(List<String> racks) {
      this.racks = racks;
      return this;
    }

    /** The one-way delay between data centres. */
    Builder wanDelay(Duration wanDelay) {
      this.wanDelay = wanDelay;
      return this;
    }

    /** Whether fallback nodes also count for levels that need a majority. */
    Builder sloppy(boolean sloppy) {
      this.sloppy = sloppy;
      return this;
    }

    /** Nodes neither warm up nor shed leases, so that a scenario knows where the leases are. */
    Builder fixedShares() {
      this.shares = new ShareSettings(0, 0);
      return this;
    }

    /**
     * Where every node has every key, one holds all leases. Otherwise, all have cluster clients.
     */
    Builder gathered(boolean gathered) {
      this.gathered = gathered;
      return this;
    }

    /** How many of a hundred operations of a store complete later. */
    Builder slowPercent(int slowPercent) {
      this.slowPercent = slowPercent;
      return this;
    }

    Builder pipelineOrder(PipelineOrder.Mode pipelineOrder) {
      this.pipelineOrder = pipelineOrder;
      return this;
    }

    Builder repair(RepairSettings repair) {
      this.repair = repair;
      return this;
    }

    /** A cluster whose nodes are yet to be started. */
    SimCluster build() {
      return new SimCluster(this);
    }

    /** A cluster that is in service. */
    SimCluster formed() {
      return FormedRings.formed(build());
    }
  }

  static Builder of(Simulation simulation, int nodes) {
    return new Builder(simulation, nodes);
  }

  private SimCluster(Builder options) {
    this.options = options;
    this.shares = options.shares;
    this.replicas = options.replicas;
    this.simulation = options.simulation;
    this.network = new SimNetwork(simulation, Frames::passed);
    this.history = new History(simulation);
    for (int i = 0; i < options.nodes; i++) {
      add();
    }
  }

  List<String> centres() {
    return options.centres;
  }

  /** Whether clients at {@link #level} use a node. At a LOCAL level they stay in one region. */
  boolean isHome(SimMember node) {
    return level != Level.Named.LOCAL_QUORUM || node.dataCentre().equals(centres().getFirst());
  }

  /** The nodes that can answer these clients at present. */
  List<SimMember> serving() {
    return running().stream().filter(node -> isHome(node) && node.takesClients()).toList();
  }

  /** Lets all nodes exchange metadata; to be called before they start. */
  void shareMetadata() {
    sharesMetadata = true;
    members.forEach(member -> member.sharesMetadata = true);
  }

  /** Adds a node that is yet to be started. */
  SimMember add() {
    return addIn(centres().get(members.size() % centres().size()));
  }

  /**
   * As {@link #addIn}, at the lowest address that is free, so that the seeds stay in the cluster.
   */
  SimMember addInPlaceOfAFormerNode(String centre) {
    Map<NodeAddress, SimMember> latest = new LinkedHashMap<>();
    members.forEach(member -> latest.put(member.machine.address(), member));
    return latest.values().stream()
        .filter(member -> left.contains(member) && !member.machine.isRunning())
        .filter(member -> member.dataCentre().equals(centre))
        .findFirst()
        .map(this::wipe)
        .orElseGet(() -> addIn(centre));
  }

  /**
   * Loses a node, and returns its successor, which is yet to be started. The last seed of a data
   * centre is replaced at its address, or a partition would leave the new node without one.
   */
  SimMember successorOf(SimMember lost) {
    lose(lost);
    return presentIn(lost.dataCentre()).stream()
            .anyMatch(node -> seedAddresses().contains(node.machine.address()))
        ? addIn(lost.dataCentre())
        : wipe(lost);
  }

  private List<NodeAddress> seedAddresses() {
    return IntStream.rangeClosed(1, options.seeds).mapToObj(SimCluster::address).toList();
  }

  /**
   * A machine loses its disk. Returns its next node, which has a new id and is yet to be started.
   */
  SimMember wipe(SimMember lost) {
    lose(lost);
    network.removeNode(lost.machine);
    return add(lost.machine.address(), lost.dataCentre(), lost.rack);
  }

  /** Adds a node of a data centre that is yet to be started. */
  SimMember addIn(String centre) {
    String rack = options.racks.get(in(centre).size() % options.racks.size());
    return add(address(members.size() + 1), centre, rack);
  }

  private SimMember add(NodeAddress address, String centre, String rack) {
    int number = members.size() + 1;
    List<NodeAddress> seedAddresses = seedAddresses();
    SimMember member =
        new SimMember(
            simulation,
            network.addNode(new NodeId(number), address),
            history,
            witnesses,
            () -> settings(seedAddresses.contains(address)),
            seedAddresses,
            options.slowPercent,
            centre);
    member.rack = rack;
    member.hasClusterClients = !options.gathered;
    member.pipelineOrder = options.pipelineOrder;
    member.sharesMetadata = sharesMetadata;
    member.afterStart =
        (started, replica) -> {
          replica
              .doubts()
              .whenUnproven(
                  group -> group.forEach(doubt -> doubt.ballots().keySet().forEach(whenUnproven)));
          afterStart.accept(started, replica);
        };
    LinkQuality wan = new LinkQuality(options.wanDelay, options.wanDelay.plusMillis(1), 0, 0);
    for (SimMember other : present()) {
      if (!options.wanDelay.isZero() && !other.dataCentre().equals(centre)) {
        network.setQuality(member.machine, other.machine, wan);
        network.setQuality(other.machine, member.machine, wan);
      }
      if (!other.dataCentre().equals(centre)) {
        network.route(member.machine, other.machine, wanFrom(centre));
        network.route(other.machine, member.machine, wanFrom(other.dataCentre()));
      }
    }
    members.add(member);
    return member;
  }

  /** The line that all messages from a data centre to the others share. */
  Bottleneck wanFrom(String centre) {
    return wans.computeIfAbsent(centre, _ -> new Bottleneck());
  }

  /** Sets the bandwidth of each data centre's line; 0 for no limit. */
  void limitWan(long bytesPerSecond) {
    wans.values().forEach(wan -> wan.limit(bytesPerSecond));
  }

  private static NodeAddress address(int number) {
    return new NodeAddress("node-" + number, 16379);
  }

  private NodeSettings settings(boolean mayFound) {
    // few scenarios have the load of a busy node, so with every other seed none is needed
    int busyWrites = simulation.schedule().sweep(2) == 0 ? 0 : RequestSettings.BUSY_WRITES;
    return new NodeSettings(
        replicas,
        1,
        mayFound,
        needsSeedMajority,
        NodeSettings.FOUNDING_DELAY_MILLIS,
        NodeSettings.CATCH_UP_MILLIS,
        JOIN_PATIENCE_MILLIS,
        NodeSettings.MOVE_BYTES_PER_SECOND,
        MembershipConfig.DEFAULTS,
        TestSettings.of(options.sloppy, busyWrites),
        options.repair,
        shares);
  }

  /** Starts all at once with a ring they have formed before and waits until all are in service. */
  SimCluster formed(byte[] ring) {
    for (SimMember member : members) {
      member.disk.ring.save(ring);
      member.start();
    }
    awaitService(Duration.ofSeconds(40));
    return this;
  }

  /** A machine is permanently gone, with its disk. */
  void lose(SimMember lost) {
    lost.vanish();
    lost.disk.wipe();
    left.add(lost);
  }

  /** Starts a node, unless it runs or has left. */
  void startIfDown(SimMember node) {
    if (!node.machine.isRunning() && !left.contains(node)) {
      node.start();
    }
  }

  /** Asks a node to replace a lost one, until it accepts that. */
  void replace(SimMember asked, SimMember lost, SimMember fresh) {
    simulation.runUntil(
        "the loss is seen, and the new node",
        Duration.ofSeconds(20),
        () -> {
          try {
            asked.node().admin().replace(lost.id(), fresh.id());
            return true;
          } catch (PlanRefusedException notYet) {
            return false;
          }
        });
  }

  /**
   * Asks a node to forget a lost one, as soon as it sees the loss. {@link #awaitService} waits for
   * the end of the plan.
   */
  void forget(SimMember asked, SimMember lost) {
    simulation.runUntil(
        "the loss is seen",
        Duration.ofSeconds(20),
        () -> asked.node().admin().forget(lost.id()) != ForgetResult.LIVE);
    left.add(lost);
  }

  /** Asks a node to move its cluster into that of another node, until it accepts that. */
  void merge(SimMember asked, SimMember target) {
    simulation.runUntil(
        "the clusters are in contact",
        Duration.ofSeconds(20),
        () -> {
          try {
            asked.node().admin().merge(target.node().ring().identity().founder());
            return true;
          } catch (PlanRefusedException notYet) {
            return false;
          }
        });
  }

  /** Sends commands on a new connection, and waits for the answer to the last one. */
  Answer ask(SimMember at, Level level, List<String> lines) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    at.connect(Witness.NONE, level).send(lines, answer::complete);
    simulation.runUntil("the answer to " + lines, Duration.ofSeconds(10), answer::isDone);
    return answer.join();
  }

  /** Sends one command at {@link #level}, and waits for the answer. */
  Answer ask(SimMember at, String line) {
    return ask(at, level, List.of(line));
  }

  SimMember member(int index) {
    return members.get(index);
  }

  /** The nodes of a data centre. */
  List<SimMember> in(String dataCentre) {
    return members.stream().filter(member -> member.dataCentre().equals(dataCentre)).toList();
  }

  List<SimMember> running() {
    return members.stream()
        .filter(member -> member.machine.isRunning() && !member.machine.isPaused())
        .toList();
  }

  /** Waits until all nodes run in one ring and consider each other UP. */
  void awaitService(Duration limit) {
    try {
      simulation.runUntil("all nodes are UP in one ring", limit, this::isInService);
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + ": " + describe(), e);
    }
  }

  /** What each node thinks of the cluster. */
  String describe() {
    StringBuilder text = new StringBuilder();
    for (SimMember member : members) {
      text.append("\n  ").append(member).append(left.contains(member) ? " left" : "");
      if (member.machine.isRunning()) {
        text.append(' ')
            .append(member.node().topology())
            .append("; ")
            .append(member.node().members())
            .append("; ")
            .append(member.node().moveProgress())
            .append("; in doubt: ")
            .append(member.node().doubts().unresolved());
      }
    }
    return text.toString();
  }

  private boolean isInService() {
    List<SimMember> present = present();
    SimMember first = present.getFirst();
    Ring ring = first.machine.isRunning() ? first.node().ring() : null;
    return ring != null && present.stream().allMatch(member -> isInService(member, ring));
  }

  /** Those that have not left. */
  List<SimMember> present() {
    return members.stream().filter(member -> !left.contains(member)).toList();
  }

  List<SimMember> presentIn(String centre) {
    return in(centre).stream().filter(member -> !left.contains(member)).toList();
  }

  private boolean isInService(SimMember member, Ring expected) {
    if (!member.machine.isRunning() || !expected.contains(member.id())) {
      return false;
    }
    Topology topology = member.node().topology();
    Ring ring = topology == null ? null : topology.ring();
    MembershipView view = member.node().members();
    return topology != null
        && ring != null
        && ring.epoch() == expected.epoch()
        && ring.proposer().equals(expected.proposer())
        && member.node().regionProgress().isServing()
        && topology.plan() == null
        && ring.nodes().size() == present().size()
        && view.live().stream().filter(each -> ring.contains(each.id())).count() == present().size()
        && view.live().stream()
            .filter(each -> ring.contains(each.id()))
            .allMatch(each -> each.state() == MemberState.UP);
  }

  /** Waits until the nodes agree on the time, and have deleted what has expired. */
  void awaitTime() {
    simulation.runUntil(
        "the nodes agree on the time",
        Duration.ofSeconds(70),
        () -> present().stream().allMatch(SimMember::isTimeAgreed));
    simulation.runFor(Duration.ofSeconds(1)); // some turns of each sweeper
  }

  /**
   * Waits for a condition on stored rows. Each look may open copies of the disks, which is slow.
   */
  void awaitRows(String what, Duration limit, BooleanSupplier condition) {
    simulation.runUntil(what, limit, Duration.ofMillis(Effort.of(500, 10)), condition);
  }

  /** Notes that a client sends for some time from now on, and returns when it stops. */
  long clientEndNanos(Duration duration) {
    long endNanos = simulation.nowNanos() + duration.toNanos();
    clientsEndNanos = Math.max(clientsEndNanos, endNanos);
    return endNanos;
  }

  /** Lets time pass. An ordinary build omits the part after the last client has stopped. */
  void runOut(Duration duration) {
    long busyNanos =
        Math.min(duration.toNanos(), Math.max(0, clientsEndNanos - simulation.nowNanos()));
    simulation.runFor(Effort.IS_FULL ? duration : Duration.ofNanos(busyNanos));
  }

  /** Waits until every hint has been delivered. */
  void awaitHintsDelivered(Duration limit) {
    simulation.runUntil(
        "all hints are delivered",
        limit,
        () ->
            present().stream()
                .allMatch(member ->
                    present().stream().allMatch(other -> member.node().hintsFor(other.id()) == 0)));
  }

  /** Lets anti-entropy compare all slots now, and waits for its end. */
  void repair() {
    present().forEach(member -> member.node().repair().begin());
    simulation.runUntil(
        "the pass is over",
        planLimit(),
        () -> present().stream().noneMatch(member -> member.node().repair().status().urgent()));
  }

  /** Ends all faults and waits until everything that heals by itself has healed. */
  void heal() {
    endFaults();
    awaitService(Duration.ofSeconds(60));
    simulation.runFor(Duration.ofSeconds(Effort.of(3, 6))); // until earlier requests have ended
    awaitHintsDelivered(Duration.ofSeconds(20));
    awaitService(Duration.ofSeconds(60));
    simulation.runFor(Duration.ofSeconds(1));
  }

  /** How long a plan or a pass of repair may take. Both make many round trips to each region. */
  Duration planLimit() {
    return Duration.ofMinutes(2L * centres().size());
  }

  /** As {@link #heal}, when it is unknown which plans were carried out. */
  void healAndFinishPlans() {
    endFaults();
    simulation.runUntil("no plan is in progress", planLimit(), this::isStable);
    for (SimMember member : present()) {
      if (member.node().members().self().hasLeft()) {
        left.add(member);
        member.crash();
      }
    }
    heal();
  }

  /** Whether every node is in the ring or has left. */
  private boolean isStable() {
    Topology newest = null;
    for (SimMember member : present()) {
      Topology topology = member.node().topology();
      if (topology != null && (newest == null || topology.epoch() > newest.epoch())) {
        newest = topology;
      }
    }
    if (newest == null || newest.plan() != null) {
      return false;
    }
    Ring ring = newest.ring();
    return present().stream()
        .allMatch(member ->
            ring.contains(member.id())
                ? isAt(member, ring) && isUp(member)
                : member.node().members().self().hasLeft());
  }

  private static boolean isAt(SimMember member, Ring expected) {
    Ring ring = member.node().ring();
    return ring != null
        && ring.epoch() == expected.epoch()
        && ring.proposer().equals(expected.proposer());
  }

  private static boolean isUp(SimMember member) {
    return member.node().members().self().state() == MemberState.UP;
  }

  /** Ends all cuts and pauses, and starts the nodes that do not run. */
  void endFaults() {
    network.heal();
    network.setQuality(LinkQuality.PERFECT);
    for (SimMember member : present()) {
      member.machine.setClockRate(1);
      if (!member.machine.isRunning()) {
        member.start();
      } else if (member.machine.isPaused()) {
        member.resume();
      }
      member.slowDisk(0);
    }
  }

  /** What the replicas of a key hold, null for nothing. */
  List<@Nullable Entry> copies(Key key) {
    Ring ring =
        running().stream()
            .filter(member -> !left.contains(member))
            .findFirst()
            .orElseThrow()
            .node()
            .ring();
    if (ring == null) {
      throw new IllegalStateException("there is no ring");
    }
    List<@Nullable Entry> copies = new ArrayList<>();
    for (NodeId id : ring.preferenceList(key.slot())) {
      copies.add(members.get((int) id.actor() - 1).committed(key));
    }
    return copies;
  }

  /**
   * Whether the replicas of a key are equal. One may have removed an expired entry, or purged a
   * tombstone, that another has yet to.
   */
  boolean hasEqualCopies(Key key) {
    long now =
        running().stream()
            .mapToLong(member -> member.machine.wallClock().millis())
            .max()
            .orElseThrow();
    List<@Nullable Entry> copies = copies(key);
    copies.replaceAll(copy -> copy != null && copy.isLive(now) ? copy : null);
    return copies.stream().allMatch(copy -> same(copy, copies.getFirst()));
  }

  /** Whether two entries are the same to the byte, clocks included. */
  static boolean same(@Nullable Entry one, @Nullable Entry other) {
    return Arrays.equals(bytes(one), bytes(other));
  }

  private static byte[] bytes(@Nullable Entry entry) {
    return entry == null ? new byte[0] : EntryCodec.encode(StoredRow.of(entry));
  }

  /** A key that a node coordinates; a tag, so that it can begin other keys of its slot. */
  String keyOf(SimMember member, String name) {
    return IntStream.range(0, 1000)
        .mapToObj(i -> "{" + name + i + "}")
        .filter(key ->
            member
                .id()
                .equals(member.node().state().writeCoordinator(Slots.of(SimCommand.bytes(key)))))
        .findFirst()
        .orElseThrow();
  }
}
