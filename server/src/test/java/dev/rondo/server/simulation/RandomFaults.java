package dev.rondo.server.simulation;

import dev.rondo.cluster.gossip.MemberState;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.ringchange.PlanRefusedException;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.config.EvictionPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What operators and machines do to a cluster, in any order. A round is a few steps whose effects
 * overlap, most of them on one node, and ends with {@link #repair}. A round loses at most one disk
 * and has at most one wrong clock, so that no acknowledged write may be lost.
 */
final class RandomFaults {
  /** The steps besides single faults: those of operators, and those that need one afterwards. */
  enum Event {
    RESTART_ALL,
    WIPE,
    FORGET,
    WRONG_CLOCK,
    CHANGE_RING,
    FLUSH,
    UNDO,
    EVICT,
    STORM,
    FOREIGN_DIRECTORY,
    FORMER_DIRECTORY,
    CHANGE_USER,
    BACKUP
  }

  /** The kinds of steps. */
  static final List<Enum<?>> KINDS =
      Stream.<Enum<?>>concat(
              Stream.of(
                  Fault.CRASH,
                  Fault.VANISH,
                  Fault.RESTART,
                  Fault.PAUSE,
                  Fault.SLOW_CPU,
                  Fault.SLOW_DISK,
                  Fault.FULL_DISK,
                  Fault.PARTITION,
                  Fault.LOSE_POWER,
                  Fault.SCARCE_MEMORY),
              Stream.of(Event.values()))
          .toList();

  /** With these, a flush could not be undone without {@code --force}. */
  private static final List<Enum<?>> NOT_BEFORE_AN_UNDO =
      List.of(Fault.FULL_DISK, Event.FLUSH, Event.EVICT);

  private static final int MAX_NODES = 5;
  private static final List<Duration> CLOCK_ERRORS =
      List.of(Duration.ofDays(1), Duration.ofHours(2), Duration.ofSeconds(20), Duration.ofDays(-1));

  /** A second wrong clock could make a majority. */
  private static final List<Fault> OF_A_STORM =
      Faults.THAT_KEEP_DISKS.stream().filter(fault -> !fault.isOfClock()).toList();

  private static final Duration STORM = Duration.ofSeconds(3);

  private final SimCluster cluster;
  private final Simulation simulation;
  private final Visitors visitors;
  private final Outsiders outsiders;
  private final Revocations revocations;
  private final List<Enum<?>> kinds;
  private final RandomGenerator random;
  private final List<String> done = new ArrayList<>();

  // Of the round.
  private SimMember victim;
  private boolean isVictimIsolated;
  private boolean hasLostDisk;
  private @Nullable SimMember lost;
  private @Nullable SimMember successor;
  private @Nullable Runnable correctClock;
  private long endNanos;
  private @Nullable AccidentalFlush flushed;
  private final List<Runnable> faultEnds = new ArrayList<>();

  RandomFaults(SimCluster cluster, Visitors visitors, Outsiders outsiders, List<Enum<?>> kinds) {
    this.outsiders = outsiders;
    this.revocations = new Revocations(cluster);
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.visitors = visitors;
    this.kinds = kinds;
    this.random = simulation.newRandom();
  }

  /** Runs the steps of a round, with clients. */
  void round() {
    victim = any(cluster.present());
    List<Duration> pauses = new ArrayList<>();
    for (int steps = 2 + random.nextInt(4); steps > 0; steps--) {
      pauses.add(pause());
    }
    if (kinds.contains(Event.UNDO) && random.nextInt(3) > 0) {
      note("an accidental flush");
      simulation.runFor(Duration.ofSeconds(5)); // until all requests have ended
      visitors.allowMissingRows();
      flushed = new AccidentalFlush(cluster);
    } else {
      visitors.start(pauses.stream().reduce(Duration.ofSeconds(4), Duration::plus));
    }
    List<Enum<?>> possible =
        kinds.stream()
            .filter(kind -> flushed == null || !NOT_BEFORE_AN_UNDO.contains(kind))
            .toList();
    for (Duration pause : pauses) {
      if (flushed == null) {
        visitors.burst();
      } else {
        flushed.use();
      }
      simulation.runFor(Duration.ofMillis(1));
      Enum<?> kind = any(possible);
      SimMember node =
          random.nextInt(4) > 0 && !cluster.left.contains(victim) ? victim : any(cluster.present());
      note(kind + " " + node);
      if (kind instanceof Fault fault) {
        inject(fault, node);
      } else {
        step((Event) kind, node);
      }
      simulation.runFor(pause);
    }
  }

  /**
   * Within a lease, beyond a failover, or beyond the time for which a seed waits for the others.
   */
  private Duration pause() {
    return Duration.ofMillis(any(List.of(0, 200, 1000, 2000, 11_000)) + random.nextInt(500));
  }

  /** A fault lasts until the end of the round, except for a pause and a power failure. */
  private void inject(Fault fault, SimMember node) {
    Consumer<Consumer<Runnable>> begin = end -> fault.inject(cluster, List.of(node), random, end);
    isVictimIsolated |= fault == Fault.PARTITION && node == victim;
    lastFor(fault == Fault.SLOW_CPU ? Fault.THROTTLING : Duration.ZERO);
    switch (fault) {
      case PAUSE -> begin.accept(end -> later(500 + random.nextInt(2500), end));
      case LOSE_POWER ->
          loseDisk(node, same -> begin.accept(end -> later(random.nextInt(2000), end)));
      default -> begin.accept(faultEnds::add);
    }
  }

  private void step(Event event, SimMember node) {
    switch (event) {
      case RESTART_ALL -> restartAll();
      case WIPE -> loseDisk(node, this::wipe);
      case FORGET -> loseDisk(node, this::forget);
      case WRONG_CLOCK -> setClock(node);
      case CHANGE_RING -> changeRing(node);
      case FLUSH -> visitors.flush();
      case EVICT -> evict(node);
      case UNDO -> join(SimMember::start); // the round has the flush, and its repair the undo
      // Until its handover, the directory has the only copies of its keys.
      case FOREIGN_DIRECTORY -> loseDisk(node, same -> join(this::startTriedOut));
      // An empty seed that meets no other node would take its ring.
      case FORMER_DIRECTORY -> loseDisk(node, same -> outsiders.startLeftover());
      case CHANGE_USER -> {
        command(revocations::revoke);
        command(revocations::grant);
      }
      case BACKUP -> visitors.checkBackup();
      case STORM -> {
        Faults.start(cluster, OF_A_STORM, STORM);
        lastFor(STORM.plus(Faults.MAX_LENGTH));
      }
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

  private void restartAll() {
    cluster.present().forEach(this::stop);
    lastFor(Duration.ofSeconds(4));
    for (SimMember node : cluster.present()) {
      later(random.nextInt(4000), () -> cluster.startIfDown(node));
    }
  }

  private void startTriedOut(SimMember node) {

    outsiders.startTriedOut(node, !kinds.contains(Event.FLUSH) && random.nextBoolean());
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
      lastFor(Duration.ofSeconds(any(List.of(2, 12, 12))));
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
    command(
        asked -> {
          Topology topology = asked.node().topology();
          if (gone == null || !topology.contains(gone.id()) || topology.isGone(gone.id())) {
            return;
          }
          if (fresh != null && topology.ring().contains(gone.id())) {
            asked.node().admin().replace(gone.id(), fresh.id());
          } else {
            var unused = asked.node().admin().forget(gone.id());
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
      if (random.nextBoolean()) {
        note("during an outage");
        restartAll();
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
        Consumer<SimMember> leave = same -> command(asked -> asked.node().admin().leave(node.id()));
        if (flushed == null) {
          leave.accept(node);
        } else {
          loseDisk(node, leave); // with its flushed rows
        }
      }
      case 2 -> command(asked -> asked.node().admin().reweigh(node.id(), 50 + random.nextInt(100)));
      default -> command(asked -> asked.node().admin().cancelPlan());
    }
  }

  private void join(Consumer<SimMember> start) {
    if (cluster.present().size() < MAX_NODES) {
      note("a node joins");
      start.accept(cluster.addInPlaceOfAFormerNode(""));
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
    simulation.runFor(Duration.ofNanos(Math.max(0, endNanos - simulation.nowNanos())));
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
    if (flushed == null) {
      visitors.start(Duration.ofSeconds(4));
    }
    simulation.runUntil(
        "the lost node is removed",
        Duration.ofSeconds(60),
        Duration.ofMillis(500),
        () -> {
          removeLost();
          return cluster.present().stream().noneMatch(this::waitsForLost);
        });
    cluster.healAndFinishPlans();
    while (cluster.present().size() < cluster.replicas) {
      join(SimMember::start);
      cluster.healAndFinishPlans();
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

  /** One node fails, which no request may notice for long. */
  void failOver() {
    SimMember node = any(cluster.present());
    note("at last, " + node + " fails");
    stop(node);
  }

  private void later(int millis, Runnable what) {
    var unused = simulation.after(Duration.ofMillis(millis).toNanos(), "a fault", what);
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
