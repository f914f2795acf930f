package dev.rondo.server.simulation;

import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.config.EvictionPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What operators and machines do to a cluster, in any order. A round is a few steps whose effects
 * overlap, most of them on one node, and ends with {@link #repair}. A round loses at most one disk
 * and has at most one wrong clock, so that no acknowledged write may be lost.
 *
 * <p>Steps often hide each other's effects, so a seed has only a few kinds (swarm testing). One of
 * them is its focus, which every round has. Each step has its own random stream, so a seed keeps
 * its schedule when the nodes' behaviour changes.
 */
final class RandomFaults {

  /** The kinds of steps. A new one goes to the end, so that the first seeds keep their focus. */
  private static final List<Fault> KINDS =
      List.of(
          Fault.WIPE,
          Fault.FLUSH,
          Fault.UNDO,
          Fault.WRONG_CLOCK,
          Fault.FOREIGN_DIRECTORY,
          Fault.FORMER_DIRECTORY,
          Fault.FORGET,
          Fault.PAUSE,
          Fault.CHANGE_RING,
          Fault.RESTART_ALL,
          Fault.EVICT,
          Fault.STORM,
          Fault.CHANGE_USER,
          Fault.BACKUP,
          Fault.CRASH,
          Fault.VANISH,
          Fault.RESTART,
          Fault.SLOW_CPU,
          Fault.SLOW_DISK,
          Fault.FULL_DISK,
          Fault.PARTITION,
          Fault.LOSE_POWER,
          Fault.SCARCE_MEMORY);

  /** How many kinds a seed has on average, besides its focus. */
  private static final int OTHER_KINDS = 4;

  /** With these, a flush could not be undone without {@code --force}. */
  private static final List<Fault> NOT_BEFORE_AN_UNDO =
      List.of(Fault.FULL_DISK, Fault.FLUSH, Fault.EVICT);

  private static final List<Duration> CLOCK_ERRORS =
      List.of(Duration.ofDays(1), Duration.ofHours(2), Duration.ofSeconds(20), Duration.ofDays(-1));

  /** A second wrong clock could make a majority. */
  private static final List<Fault> OF_A_STORM =
      Faults.THAT_KEEP_DISKS.stream().filter(fault -> !fault.isOfClock()).toList();

  private static final int FAMILIES = 6;

  private static final Duration STORM = Duration.ofSeconds(3);

  private final SimCluster cluster;
  private final Simulation simulation;
  private final Visitors visitors;
  private final Outsiders outsiders;
  private final Revocations revocations;
  private final List<Fault> kinds;
  private final Fault focus;
  private final int maxNodes;
  private final PayingClients payments;
  private final Pipelines pipelines;
  private final KeyFamilies families;
  private final List<String> done = new ArrayList<>();

  /** Lets further clients send requests. */
  Runnable beforeStep = () -> {};

  // Of the round.
  private RandomGenerator random;
  private SimMember victim;
  private boolean isVictimIsolated;
  private boolean hasLostDisk;
  private @Nullable SimMember lost;
  private @Nullable SimMember successor;
  private @Nullable Runnable correctClock;
  private long endNanos;
  private @Nullable AccidentalFlush flushed;
  private final List<Runnable> faultEnds = new ArrayList<>();

  RandomFaults(SimCluster cluster, Visitors visitors, Outsiders outsiders) {
    this.outsiders = outsiders;
    this.revocations = new Revocations(cluster);
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.visitors = visitors;
    this.focus =
        KINDS.get(Math.floorMod(simulation.schedule().sweep(KINDS.size()) - 1, KINDS.size()));
    this.kinds =
        KINDS.stream()
            .filter(kind ->
                kind == focus
                    || simulation.randomFor(kind.name()).nextInt(KINDS.size()) < OTHER_KINDS)
            .toList();
    this.maxNodes = Math.max(5, cluster.present().size() + 1);
    this.payments = new PayingClients(cluster, 4, cluster.level);
    this.pipelines = new Pipelines(cluster);
    this.families = new KeyFamilies(cluster);
    payments.payFor(Duration.ZERO);
  }

  /** Runs the steps of a round, with clients. */
  void round(int number) {
    random = simulation.randomFor("round " + number);
    victim = any(cluster.present());
    List<Duration> pauses = new ArrayList<>();
    for (int steps = 2 + random.nextInt(4); steps > 0; steps--) {
      pauses.add(pause());
    }
    int focused = random.nextInt(number + 1) % pauses.size();
    boolean mayUndo = kinds.contains(Fault.UNDO) && !NOT_BEFORE_AN_UNDO.contains(focus);
    if (mayUndo
        && random.nextInt(4) < (focus == Fault.UNDO ? 3 : 1)
        && simulation.schedule().plays("r" + number, "an accidental flush")) {
      note("an accidental flush");
      simulation.runFor(Duration.ofSeconds(5)); // until all requests have ended
      visitors.allowMissingRows();
      flushed = new AccidentalFlush(cluster);
    } else {
      visitors.start(pauses.stream().reduce(Duration.ZERO, Duration::plus));
    }
    List<Fault> possible =
        kinds.stream()
            .filter(kind -> flushed == null || !NOT_BEFORE_AN_UNDO.contains(kind))
            .toList();
    for (int i = 0; i < pauses.size(); i++) {
      random = simulation.randomFor("round " + number + ", step " + i);
      Fault kind = variantOf(i == focused ? focus : any(possible), number + "." + i);
      SimMember node =
          random.nextInt(4) > 0 && !cluster.left.contains(victim) ? victim : any(cluster.present());
      beforeStep.run();
      sendRequests();
      if (simulation.schedule().plays("r" + number + "." + i, kind.describe(node))) {
        note(kind.describe(node));
        step(kind, node);
      }
      simulation.runFor(pauses.get(i));
    }
    random = simulation.randomFor("after round " + number);
  }

  /** Half of the restarts of all nodes leave one of them down. */
  private Fault variantOf(Fault kind, String step) {
    return kind == Fault.RESTART_ALL && simulation.randomFor("outage " + step).nextBoolean()
        ? Fault.RESTART_OTHERS
        : kind;
  }

  /** Some are in flight at the next step. */
  private void sendRequests() {
    if (flushed != null) {
      flushed.use();
    } else {
      visitors.burst();
      if (!kinds.contains(Fault.FLUSH)) { // it would delete their keys
        payments.payFor(Duration.ofSeconds(2));
        pipelines.burst();
        families.burst(FAMILIES, Duration.ofMillis(1));
        families.begin(FAMILIES);
      }
    }
    simulation.runFor(Duration.ofMillis(1));
  }

  /**
   * Within a lease, beyond a failover, or beyond the time for which a seed waits for the others.
   */
  private Duration pause() {
    return Duration.ofMillis(any(List.of(0, 200, 1000, 2000, 11_000)) + random.nextInt(500));
  }

  /** A fault lasts until the end of the round, except for a pause and a power failure. */
  private void inject(Fault fault, SimMember node) {
    List<SimMember> harmed = fault == Fault.PARTITION ? sideOf(node) : List.of(node);
    Consumer<Consumer<Runnable>> begin = end -> fault.inject(cluster, harmed, random, end);
    isVictimIsolated |= fault == Fault.PARTITION && node == victim;
    lastFor(fault == Fault.SLOW_CPU ? Fault.THROTTLING : Duration.ZERO);
    lastFor(fault == Fault.RESTART_OTHERS ? Fault.OUTAGE : Duration.ZERO);
    switch (fault) {
      case PAUSE -> begin.accept(end -> later(500 + random.nextInt(2500), end));
      case LOSE_POWER -> loseDisk(node, _ -> begin.accept(end -> later(random.nextInt(2000), end)));
      default -> begin.accept(faultEnds::add);
    }
  }

  /** Where a region has five nodes, two are cut off, so that each side lacks some majorities. */
  private List<SimMember> sideOf(SimMember node) {
    List<SimMember> others =
        cluster.present().stream()
            .filter(other -> other != node && other.dataCentre().equals(node.dataCentre()))
            .toList();
    return others.size() < 4 ? List.of(node) : List.of(node, any(others));
  }

  private void step(Fault kind, SimMember node) {
    switch (kind) {
      case RESTART_ALL -> restartAll(node);
      case WIPE -> loseDisk(node, this::wipe);
      case FORGET -> loseDisk(node, this::forget);
      case WRONG_CLOCK -> setClock(node);
      case CHANGE_RING -> changeRing(node);
      case FLUSH -> visitors.flush();
      case EVICT -> evict(node);
      case UNDO -> {
        if (flushed != null) { // the round has the flush, and its repair the undo
          join(SimMember::start);
        }
      }
      // Until its handover, the directory has the only copies of its keys.
      case FOREIGN_DIRECTORY -> loseDisk(node, _ -> join(this::startTriedOut));
      // An empty seed that meets no other node would take its ring.
      case FORMER_DIRECTORY -> loseDisk(node, _ -> outsiders.startLeftover());
      case CHANGE_USER -> {
        command(revocations::revoke);
        command(revocations::grant);
      }
      case BACKUP -> visitors.checkBackup();
      case STORM -> {
        Faults.start(cluster, OF_A_STORM, STORM);
        lastFor(STORM.plus(Faults.MAX_LENGTH));
      }
      default -> inject(kind, node);
    }
  }

  /** The round does not end before this time has passed. */
  private void lastFor(Duration duration) {
    endNanos = Math.max(endNanos, simulation.nowNanos() + duration.toNanos());
  }

  private void stop(SimMember node) {
    if (node.machine.isRunning() && random.nextBoolean()) {
      node.crash();
    } else if (node.machine.isRunning()) {
      node.vanish();
    }
  }

  /** Often only a bare majority is back for some time, so that each of its nodes is needed. */
  private void restartAll(SimMember early) {
    List<SimMember> nodes = new ArrayList<>(cluster.present());
    Collections.shuffle(nodes, new Random(random.nextLong()));
    Collections.swap(nodes, 0, nodes.indexOf(early));
    int spreadMillis = any(List.of(500, 4000));
    int lateMillis = any(List.of(0, 6000, 6000));
    for (SimMember node : nodes) {
      int millis =
          random.nextInt(spreadMillis) + (2 * nodes.indexOf(node) > nodes.size() ? lateMillis : 0);
      later(millis, () -> cluster.startIfDown(node));
      lastFor(Duration.ofMillis(millis));
    }
    nodes.forEach(this::stop);
  }

  private void startTriedOut(SimMember node) {
    outsiders.startTriedOut(node, !kinds.contains(Fault.FLUSH) && random.nextBoolean());
  }

  private void loseDisk(SimMember node, Consumer<SimMember> loss) {
    if (!hasLostDisk) {
      hasLostDisk = true;
      loss.accept(node);
    }
  }

  /** The network of a machine that starts anew is often late. */
  private void wipe(SimMember node) {
    lost = node;
    successor = cluster.wipe(node);
    if (node == victim) {
      victim = successor;
    }
    if ((isVictimIsolated && successor == victim) || random.nextInt(4) > 0) {
      cluster.network.isolate(List.of(successor.machine));
      lastFor(Duration.ofSeconds(any(List.of(2, 12, 12, 12))));
    }
    successor.start();
  }

  private void forget(SimMember node) {
    lost = node;
    cluster.lose(node);
    later(1500, this::removeLost);
  }

  /** Asks a node to replace or to forget the lost one. It may refuse. */
  private void removeLost() {
    SimMember gone = lost;
    SimMember fresh = successor;
    command(asked -> {
      Topology topology = asked.node().topology();
      if (gone == null || !topology.contains(gone.id()) || topology.isGone(gone.id())) {
        return;
      }
      if (fresh != null && topology.ring().contains(gone.id())) {
        asked.node().admin().replace(gone.id(), fresh.id());
      } else {
        var _ = asked.node().admin().forget(gone.id());
      }
    });
  }

  private void setClock(SimMember node) {
    if (correctClock == null) {
      Duration error = any(CLOCK_ERRORS);
      note("by " + error);
      node.machine.jumpWallClock(error);
      correctClock = () -> node.machine.jumpWallClock(error.negated());
      // clocks often go wrong in an outage, and then the first nodes have no majority for a time
      if (random.nextInt(3) > 0) {
        note("during an outage");
        restartAll(node);
      } else if (random.nextBoolean()) {
        note("and its hybrid time spreads, as from a weak write");
        node.ifRunning(() -> node.observe(node.machine.wallClock().millis()));
      }
    }
  }

  private void changeRing(SimMember node) {
    switch (random.nextInt(4)) {
      case 0 -> join(SimMember::start);
      case 1 -> {
        Consumer<SimMember> leave =
            _ -> command(asked -> asked.node().admin().leave(node.id(), RingAdmin.Veto.NONE));
        if (flushed == null) {
          leave.accept(node);
        } else {
          loseDisk(node, leave); // with its flushed rows
        }
      }
      case 2 ->
          command(asked ->
              asked
                  .node()
                  .admin()
                  .reweigh(node.id(), 50 + random.nextInt(100), RingAdmin.Veto.NONE));
      default -> command(asked -> asked.node().admin().cancelPlan());
    }
  }

  private void join(Consumer<SimMember> start) {
    if (cluster.present().size() < maxNodes) {
      note("a node joins");
      start.accept(cluster.addInPlaceOfAFormerNode(victim.dataCentre()));
    }
  }

  private void command(Consumer<SimMember> command) {
    List<SimMember> nodes = cluster.running().stream().filter(SimMember::takesClients).toList();
    try {
      if (!nodes.isEmpty()) {
        command.accept(any(nodes));
      }
    } catch (PlanRefusedException refused) {
      simulation.trace("refused: " + refused.getMessage(), 0);
    }
  }

  private void evict(SimMember node) {
    if (cluster.running().contains(node)) {
      visitors.allowEviction();
      node.eviction().limit(1 + random.nextInt(1000), EvictionPolicy.VOLATILE_LRU);
    }
  }

  /** Ends the faults, does what an operator has to, and waits until all nodes serve. */
  void repair() {
    Duration rest = Duration.ofNanos(Math.max(0, endNanos - simulation.nowNanos()));
    if (flushed == null) {
      visitors.start(rest.plusSeconds(4));
    }
    simulation.runFor(rest);
    if (flushed == null) {
      sendRequests();
    }
    note("the faults end");
    if (correctClock != null) {
      correctClock.run();
    }
    faultEnds.forEach(Runnable::run);
    faultEnds.clear();
    cluster.endFaults();
    for (SimMember node : cluster.present()) {
      node.eviction().limit(0, EvictionPolicy.VOLATILE_LRU);
    }

    simulation.runUntil(
        "the lost node is removed",
        cluster.planLimit(),
        Duration.ofMillis(500),
        () -> {
          removeLost();
          return cluster.present().stream().noneMatch(this::waitsForLost);
        });
    cluster.healAndFinishPlans();
    for (String centre : cluster.centres()) {
      while (cluster.presentIn(centre).size() < cluster.replicas) {
        note("a node fills the ring");
        cluster.addInPlaceOfAFormerNode(centre).start();
        cluster.healAndFinishPlans();
      }
    }
    if (flushed != null) {
      flushed.undoAndCheck();
      flushed = null;
    }
    outsiders.check();
    revocations.check();
    visitors.retryFailedFlush();
    isVictimIsolated = false;
    hasLostDisk = false;
    lost = null;
    successor = null;
    correctClock = null;
  }

  private boolean waitsForLost(SimMember node) {
    Topology topology = node.node().topology();
    return lost != null
        && node.node().members().self().state() != MemberState.LEFT
        && (topology == null || topology.contains(lost.id()));
  }

  /** After the last round. */
  void checkPaymentsAndPipelines() {
    payments.finishAndCheck(families.unproven());
    pipelines.check();
    families.check();
  }

  /** One node fails, which no request may notice for long. */
  void failOver() {
    SimMember node = any(cluster.present());
    beforeStep.run();
    note("at last, " + node + " fails");
    stop(node);
  }

  private void later(int millis, Runnable what) {
    var _ = simulation.after(Duration.ofMillis(millis).toNanos(), "a fault", what);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void note(String step) {
    done.add("%9.1f ms  %s".formatted(simulation.nowNanos() / 1e6, step));
  }

  /** The steps so far, one a line. */
  @Override
  public String toString() {
    return String.join("\n", done);
  }
}
