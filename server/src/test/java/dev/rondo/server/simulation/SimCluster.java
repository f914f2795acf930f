package dev.rondo.server.simulation;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.antientropy.RepairSettings;
import dev.rondo.cluster.gossip.MemberState;
import dev.rondo.cluster.gossip.MembershipConfig;
import dev.rondo.cluster.gossip.MembershipView;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.node.NodeSettings;
import dev.rondo.cluster.quorum.RequestSettings;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.ringchange.ForgetResult;
import dev.rondo.cluster.ringchange.PlanRefusedException;
import dev.rondo.cluster.share.ShareSettings;
import dev.rondo.cluster.simulation.Frames;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.SimNetwork;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.storage.Effort;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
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
  boolean needsSeedMajority;

  /** Of the nodes that start from now on. Most scenarios need to know where the leases are. */
  ShareSettings shares = new ShareSettings(0, 0);

  private boolean sharesMetadata;

  /** Clients that were ever started. */
  int clients;

  /** When the last client stops sending. */
  private long clientsEndNanos;

  /** Of each key, in each data centre. */
  final int replicas;

  private final Witnesses witnesses = new Witnesses();
  private final int seeds;
  private final boolean sloppy;
  private final int slowPercent;
  private final RepairSettings repair;
  private final List<String> centres;

  /** One seed; see the other constructor. */
  SimCluster(Simulation simulation, int size, boolean sloppy, int slowPercent) {
    this(simulation, size, 1, sloppy, slowPercent);
  }

  /**
   * @param seeds how many of the nodes are seeds
   * @param sloppy whether fallback nodes take writes for replicas that are down
   * @param slowPercent how many of a hundred operations of a store complete later
   */
  SimCluster(Simulation simulation, int size, int seeds, boolean sloppy, int slowPercent) {
    this(simulation, size, seeds, sloppy, slowPercent, RepairSettings.DEFAULT);
  }

  /** As the other, with an anti-entropy of its own. */
  SimCluster(
      Simulation simulation,
      int size,
      int seeds,
      boolean sloppy,
      int slowPercent,
      RepairSettings repair) {
    this(simulation, size, seeds, sloppy, slowPercent, repair, List.of(""), REPLICAS);
  }

  /**
   * Nodes in data centres in turn; each has a seed, stores are fast, and there are no fallback
   * nodes.
   */
  static SimCluster inCentres(Simulation simulation, int size, List<String> centres) {
    return new SimCluster(
        simulation, size, centres.size(), false, 0, RepairSettings.DEFAULT, centres, REPLICAS);
  }

  /** As the others, with data centres and a number of replicas of its own. */
  SimCluster(
      Simulation simulation,
      int size,
      int seeds,
      boolean sloppy,
      int slowPercent,
      RepairSettings repair,
      List<String> centres,
      int replicas) {
    this.replicas = replicas;
    this.repair = repair;
    this.centres = centres;
    this.seeds = seeds;
    this.simulation = simulation;
    this.network = new SimNetwork(simulation, Frames::passed);
    this.history = new History(simulation);
    this.sloppy = sloppy;
    this.slowPercent = slowPercent;
    for (int i = 0; i < size; i++) {
      add();
    }
  }

  /** Lets all nodes exchange metadata; to be called before they start. */
  void shareMetadata() {
    sharesMetadata = true;
    members.forEach(member -> member.sharesMetadata = true);
  }

  /** Adds a node that is yet to be started. */
  SimMember add() {
    return add(address(members.size() + 1));
  }

  /** As {@link #add}, at the lowest address that is free, so that the seeds stay in the cluster. */
  SimMember addInPlaceOfAFormerNode() {
    Map<NodeAddress, SimMember> latest = new LinkedHashMap<>();
    members.forEach(member -> latest.put(member.machine.address(), member));
    return latest.values().stream()
        .filter(member -> left.contains(member) && !member.machine.isRunning())
        .findFirst()
        .map(this::wipe)
        .orElseGet(this::add);
  }

  /**
   * A machine loses its disk. Returns its next node, which has a new id and is yet to be started.
   */
  SimMember wipe(SimMember lost) {
    lose(lost);
    network.removeNode(lost.machine);
    return add(lost.machine.address());
  }

  /** Adds a node of a data centre that is yet to be started. */
  SimMember addIn(String centre) {
    return add(address(members.size() + 1), centre);
  }

  private SimMember add(NodeAddress address) {
    return add(address, centres.get(members.size() % centres.size()));
  }

  private SimMember add(NodeAddress address, String centre) {
    int number = members.size() + 1;
    List<NodeAddress> seedAddresses =
        IntStream.rangeClosed(1, seeds).mapToObj(SimCluster::address).toList();
    SimMember member =
        new SimMember(
            simulation,
            network.addNode(new NodeId(number), address),
            history,
            witnesses,
            () -> settings(seedAddresses.contains(address)),
            seedAddresses,
            slowPercent,
            centre);
    member.sharesMetadata = sharesMetadata;
    members.add(member);
    return member;
  }

  private static NodeAddress address(int number) {
    return new NodeAddress("node-" + number, 16379);
  }

  private NodeSettings settings(boolean mayFound) {
    // few scenarios have the load of a busy node, so with every other seed none is needed
    int busyWrites = simulation.seed() % 2 == 0 ? 0 : RequestSettings.BUSY_WRITES;
    return new NodeSettings(
        replicas,
        1,
        false,
        mayFound,
        needsSeedMajority,
        NodeSettings.FOUNDING_DELAY_MILLIS,
        NodeSettings.CATCH_UP_MILLIS,
        JOIN_PATIENCE_MILLIS,
        NodeSettings.MOVE_BYTES_PER_SECOND,
        MembershipConfig.DEFAULTS,
        RequestSettings.DEFAULT.withSloppy(sloppy).withBusyWrites(busyWrites),
        repair,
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

  /** Sends commands on a new connection, and waits for the answer to the last one. */
  Answer ask(SimMember at, Level level, List<String> lines) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    at.connect(Witness.NONE, level).send(lines, answer::complete);
    simulation.runUntil("the answer to " + lines, Duration.ofSeconds(10), answer::isDone);
    return answer.join();
  }

  /** As the other, for one command at QUORUM. */
  Answer ask(SimMember at, String line) {
    return ask(at, Level.Named.QUORUM, List.of(line));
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
            .append(member.node().moveProgress());
      }
    }
    return text.toString();
  }

  private boolean isInService() {
    List<SimMember> present = present();
    SimMember first = present.get(0);
    Ring ring = first.machine.isRunning() ? first.node().ring() : null;
    return ring != null && present.stream().allMatch(member -> isInService(member, ring));
  }

  /** Those that have not left. */
  List<SimMember> present() {
    return members.stream().filter(member -> !left.contains(member)).toList();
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
                .allMatch(
                    member ->
                        present().stream()
                            .allMatch(other -> member.node().hintsFor(other.id()) == 0)));
  }

  /** Lets anti-entropy compare all slots now, and waits for its end. */
  void repair() {
    present().forEach(member -> member.node().repair().begin());
    simulation.runUntil(
        "the pass is over",
        Duration.ofMinutes(2),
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

  /** As {@link #heal}, when it is unknown which plans were carried out. */
  void healAndFinishPlans() {
    endFaults();
    simulation.runUntil("no plan is under way", Duration.ofMinutes(2), this::isStable);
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
        .allMatch(
            member ->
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
    return copies.stream().allMatch(copy -> same(copy, copies.get(0)));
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
        .filter(
            key ->
                member
                    .id()
                    .equals(
                        member.node().state().writeCoordinator(Slots.of(SimCommand.bytes(key)))))
        .findFirst()
        .orElseThrow();
  }
}
