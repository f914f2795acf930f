package dev.rondo.server.simulation;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RelayMessages;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.SimNetwork;
import dev.rondo.cluster.simulation.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * What can happen to machines and the network, and what operators do. Three schedules draw from
 * this list: {@link FaultSchedule} enumerates, {@link Faults} makes random storms, and {@link
 * RandomFaults} mixes all kinds.
 */
enum Fault {
  CRASH("%s crashes"),
  VANISH("%s vanishes"),
  LOSE_POWER("%s loses power"),
  PAUSE("%s pauses"),
  SUSPEND("%s is suspended"),
  CUT_ONE_LINK("the link %s is cut"),
  CUT_ONE_WAY("the link %s is cut in this direction"),
  PARTITION("the network is cut around %s"),
  BREAK_CONNECTION("the connections of the link %s break"),
  BAD_NETWORK("all links are slow and lossy"),
  CLOCK_RATE("the clock of %s drifts"),
  CLOCK_JUMP("the clock of %s jumps"),
  SEVER("the link %s is cut, with its relays and the gossip of its first node"),
  MUTE("nothing arrives from %s"),
  DEAFEN("nothing arrives at %s"),
  DELAY("the link %s is slow"),
  DROP("a third of the messages from %s is lost"),
  RESTART("%s crashes and starts again"),
  SLOW_CPU("%s is throttled"),
  SLOW_DISK("the disk of %s is slow"),
  FULL_DISK("the disk of %s is full"),
  SCARCE_MEMORY("%s has little memory for transactions"),
  RESTART_OTHERS("%s is down while all other nodes restart"),

  // These depend on earlier or later steps, so a schedule carries them out itself.
  RESTART_ALL("all nodes restart, and %s is among the first"),
  WIPE("%s starts with an empty disk"),
  FORGET("%s is lost and forgotten"),
  WRONG_CLOCK("the clock of %s is wrong"),
  CHANGE_RING("the ring changes at %s"),
  UNDO("a node may join between a flush and its undo"),
  EVICT("%s evicts keys"),
  STORM("many short faults begin"),
  FOREIGN_DIRECTORY("a node that was tried out alone joins"),
  FORMER_DIRECTORY("a node of a former cluster starts"),
  CHANGE_USER("two nodes change a user"),
  BACKUP("a backup is made"),
  RESTORE("%s starts again from a copy of its disk, made before the first step"),
  PURGE("anti-entropy runs, and purges tombstones"),
  FLUSH("a client flushes the database"),
  CALM("all is well");

  /** How long {@link #SLOW_CPU} lasts. */
  static final Duration THROTTLING = Duration.ofSeconds(8);

  /** After this time, the nodes of {@link #RESTART_OTHERS} have served for some seconds. */
  static final Duration OUTAGE = Duration.ofSeconds(8);

  /** Up to the time of a failover, and a little more. */
  private static final LinkQuality SLOW =
      new LinkQuality(Duration.ofMillis(1), Duration.ofMillis(1200), 0, 0);

  private static final LinkQuality LOSSY =
      new LinkQuality(LinkQuality.PERFECT.minDelay(), LinkQuality.PERFECT.maxDelay(), 0.33, 0);

  private final String text;

  Fault(String text) {
    this.text = text;
  }

  String describe(Object nodes) {
    return text.formatted(nodes);
  }

  /** This fault as a step of a schedule, for each of some nodes or links. */
  List<Step> of(String... nodes) {
    return Stream.of(nodes).map(each -> new Step(this, each, Step.USUAL_MILLIS, false)).toList();
  }

  boolean isOfLink() {
    return text.contains("the link");
  }

  boolean isOfClock() {
    return this == CLOCK_RATE || this == CLOCK_JUMP;
  }

  /**
   * Begins this fault.
   *
   * @param harmed one side of a partition; otherwise the node is the first, and a link ends at the
   *     last
   * @param end receives what ends the fault, unless it has no effect or ends by itself
   */
  void inject(
      SimCluster cluster, List<SimMember> harmed, RandomGenerator random, Consumer<Runnable> end) {
    SimMember node = harmed.getFirst();
    SimNode one = node.machine;
    SimNode other = harmed.getLast().machine;
    SimNetwork network = cluster.network;
    BiConsumer<Runnable, Runnable> lasting =
        (begin, ending) -> {
          begin.run();
          end.accept(ending);
        };
    Consumer<Runnable> cut = begin -> lasting.accept(begin, network::heal);
    Consumer<Runnable> stop =
        begin -> node.ifRunning(() -> lasting.accept(begin, () -> cluster.startIfDown(node)));
    Consumer<Runnable> pause =
        begin -> {
          if (cluster.running().contains(node)) {
            lasting.accept(begin, node::resumeIfPaused);
          }
        };
    BiConsumer<SimNode, LinkQuality> degrade =
        (to, quality) ->
            lasting.accept(
                () -> network.setQuality(one, to, quality),
                () -> network.setQuality(one, to, LinkQuality.PERFECT));
    switch (this) {
      case CRASH -> stop.accept(node::crash);
      case VANISH -> stop.accept(node::vanish);
      case LOSE_POWER -> stop.accept(node::losePower);
      case RESTART -> {
        node.ifRunning(node::crash);
        node.start();
      }
      case RESTART_OTHERS -> {
        stop.accept(random.nextBoolean() ? node::crash : node::vanish);
        restartRunning(cluster, random);
      }
      case PAUSE -> pause.accept(node::pause);
      case SUSPEND -> pause.accept(node::suspend);
      case CUT_ONE_LINK -> cut.accept(() -> network.cut(one, other));
      case CUT_ONE_WAY -> cut.accept(() -> network.cutOneWay(one, other));
      case PARTITION ->
          cut.accept(() -> network.isolate(harmed.stream().map(each -> each.machine).toList()));
      case SEVER -> cut.accept(() -> sever(network, one, other));
      case MUTE -> cut.accept(() -> network.drop((from, _, _) -> from == one));
      case DEAFEN -> cut.accept(() -> network.drop((_, to, _) -> to == one));
      case DELAY -> degrade.accept(other, SLOW);
      case DROP -> cluster.present().forEach(to -> degrade.accept(to.machine, LOSSY));
      case BREAK_CONNECTION -> network.breakConnections(one, other);
      case BAD_NETWORK ->
          lasting.accept(
              () -> network.setQuality(anyQuality(random)),
              () -> network.setQuality(LinkQuality.PERFECT));
      case CLOCK_RATE ->
          lasting.accept(
              () -> one.setClockRate(0.95 + random.nextDouble() * 0.1), () -> one.setClockRate(1));
      case CLOCK_JUMP -> {
        Duration jump = Duration.ofMillis(random.nextLong(-10_000, 10_000));
        lasting.accept(() -> one.jumpWallClock(jump), () -> one.jumpWallClock(jump.negated()));
      }
      case SLOW_CPU -> node.throttle(THROTTLING);
      case SLOW_DISK ->
          lasting.accept(() -> node.slowDisk(20 + random.nextInt(100)), () -> node.slowDisk(0));
      case FULL_DISK ->
          lasting.accept(() -> node.disk.isFull = true, () -> node.disk.isFull = false);
      case SCARCE_MEMORY ->
          lasting.accept(() -> node.isMemoryScarce = true, () -> node.isMemoryScarce = false);
      default -> throw new IllegalArgumentException(this + " needs a schedule");
    }
  }

  /** All stop before the first one starts, so the cluster knows only what is on their disks. */
  private static void restartRunning(SimCluster cluster, RandomGenerator random) {
    for (SimMember node : cluster.running()) {
      if (!cluster.left.contains(node)) {
        node.crash();
        long nanos = Duration.ofMillis(1 + random.nextInt(1000)).toNanos();
        var _ = cluster.simulation.after(nanos, "a restart", () -> cluster.startIfDown(node));
      }
    }
  }

  private static LinkQuality anyQuality(RandomGenerator random) {
    return new LinkQuality(
        Duration.ofNanos(100_000),
        Duration.ofMillis(1 + random.nextInt(100)),
        random.nextDouble() * 0.1,
        0);
  }

  private static void sever(SimNetwork network, SimNode one, SimNode other) {
    List<NodeId> ends = List.of(one.id(), other.id());
    network.cut(one, other);
    network.drop((from, _, message) ->
        message instanceof RelayMessages.Relay relay
            ? ends.contains(relay.from()) && ends.contains(relay.to())
            : message instanceof Message.Gossip && from == one);
  }
}
