package dev.rondo.server.simulation;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.SimNetwork;
import dev.rondo.cluster.simulation.SimNode;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster for a {@link FaultSchedule}: it names the nodes by letters, and harms them step by
 * step.
 */
final class FaultInjector {
  /**
   * The shape of a cluster.
   *
   * @param replicas in each data centre
   * @param level of most commands
   * @param weak the level of the commands that a script marks as weak
   */
  record Shape(
      int nodes, int replicas, List<String> centres, Level level, Level weak, boolean isSloppy) {
    Shape(int nodes, int replicas, List<String> centres, Level level, Level weak) {
      this(nodes, replicas, centres, level, weak, false);
    }

    /** One data centre, and one level. */
    static Shape of(int nodes, int replicas, Level level) {
      return new Shape(nodes, replicas, List.of(""), level, level);
    }

    /** This shape with {@code sloppy-quorum yes}. */
    Shape sloppy() {
      return new Shape(nodes, replicas, centres, level, weak, true);
    }
  }

  /** A step that purges takes so long. */
  static final int PURGE_MILLIS = 9000;

  static final int SETTLE_AGE_MILLIS = 4000;

  /** Only when asked, so that it hides nothing before the last reads. */
  static final RepairSettings REPAIR =
      new RepairSettings(() -> 100L << 20, 3_600_000, 3_600_000, 200, SETTLE_AGE_MILLIS, 2000);

  final SimCluster cluster;
  final Shape shape;

  private final SimNetwork network;
  private final RandomGenerator random;
  private final List<NodeId> preferenceList;
  private final List<SimMember> byLetter;
  private final Map<SimMember, Runnable> snapshots = new HashMap<>();

  FaultInjector(Simulation simulation, Shape shape) {
    this.random = simulation.newRandom();
    int slowPercent = random.nextInt(20);
    this.shape = shape;
    this.cluster =
        SimCluster.of(simulation, shape.nodes())
            .sloppy(shape.isSloppy())
            .seeds(shape.nodes())
            .slowPercent(slowPercent)
            .repair(REPAIR)
            .centres(shape.centres())
            .replicas(shape.replicas())
            .fixedShares()
            .formed();
    this.network = cluster.network;
    this.preferenceList = ring().preferenceList(Slots.of(SimCommand.bytes("" + simulation.seed())));
    String firstCentre = withId(preferenceList.getFirst()).dataCentre();
    this.byLetter =
        Stream.concat(preferenceList.stream().map(this::withId), cluster.members.stream())
            .distinct()
            .sorted(Comparator.comparing(member -> !member.dataCentre().equals(firstCentre)))
            .toList();
  }

  private Ring ring() {
    return Objects.requireNonNull(cluster.member(0).node().ring());
  }

  private SimMember withId(NodeId id) {
    return cluster.member((int) id.actor() - 1);
  }

  /** The replicas in their order, then the other nodes; data centre by data centre. */
  String letters() {
    return "ABCDEFGHI".substring(0, byLetter.size());
  }

  SimMember node(char letter) {
    return byLetter.get(letter - 'A');
  }

  char letterOf(NodeId id) {
    return letters().charAt(byLetter.indexOf(withId(id)));
  }

  char letterOf(NodeAddress address) {
    return letterOf(
        byLetter.stream()
            .filter(member -> member.machine.address().equals(address))
            .findFirst()
            .orElseThrow()
            .id());
  }

  /** Hash tags whose slots have the replicas A, B, C and so on. Few of them share a slot. */
  List<String> tags(int count) {
    Ring ring = ring();
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "{k" + i + "}")
        .filter(tag -> ring.preferenceList(Slots.of(SimCommand.bytes(tag))).equals(preferenceList))
        .limit(count)
        .toList();
  }

  /** Copies the disks that a schedule restores later. */
  void takeSnapshots(FaultSchedule schedule) {
    schedule.steps().stream()
        .filter(step -> step.kind() == Fault.RESTORE)
        .map(step -> node(step.nodes().charAt(0)))
        .forEach(member -> snapshots.put(member, member.disk.snapshot()));
  }

  void begin(Step step) {
    cluster.simulation.trace(step.toString(), 0);
    if (!step.overlaps()) {
      cluster.endFaults();
      forEachLink((from, to) -> network.setQuality(from, to, LinkQuality.PERFECT));
    }
    List<SimMember> harmed = new ArrayList<>();
    step.nodes().chars().forEach(letter -> harmed.add(node((char) letter)));
    SimMember first = harmed.getFirst();
    switch (step.kind()) {
      case CALM, FLUSH -> {}
      case RESTORE -> {
        first.disk.loseWitness();
        first.ifRunning(first::crash);
        Objects.requireNonNull(snapshots.get(first)).run();
      }
      case PURGE -> repairAfter(SETTLE_AGE_MILLIS + 500);
      default -> step.kind().inject(cluster, harmed, random, _ -> {}); // a later step ends all
    }
    if (step.losesData()) {
      first.start();
    }
  }

  private void forEachLink(BiConsumer<SimNode, SimNode> action) {
    byLetter.forEach(from -> byLetter.forEach(to -> action.accept(from.machine, to.machine)));
  }

  private void repairAfter(int millis) {
    var _ =
        cluster.simulation.after(
            Duration.ofMillis(millis).toNanos(),
            "repair",
            () -> cluster.running().forEach(member -> member.node().repair().begin()));
  }
}
