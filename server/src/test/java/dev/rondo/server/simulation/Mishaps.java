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
import org.jspecify.annotations.Nullable;

/**
 * What operators and machines do to a cluster, in any order. A round is a few steps whose effects
 * overlap, most of them on one node, and ends with {@link #repair}. A round loses at most one disk
 * and has at most one wrong clock, so that no acknowledged write may be lost.
 */
final class Mishaps {
  /** The kinds of steps. */
  enum Kind {
    CRASH,
    RESTART,
    RESTART_ALL,
    PAUSE,
    SLOW_CPU,
    SLOW_DISK,
    ISOLATE,
    LOSE_POWER,
    WIPE,
    FORGET,
    WRONG_CLOCK,
    CHANGE_RING,
    FLUSH,
    EVICT,
    SCARCE_MEMORY,
    STORM
  }

  private static final int MAX_NODES = 5;
  private static final List<Duration> CLOCK_ERRORS =
      List.of(Duration.ofDays(1), Duration.ofHours(2), Duration.ofSeconds(20), Duration.ofDays(-1));

  /** A second wrong clock could make a majority. */
  private static final List<Faults.Fault> OF_A_STORM =
      Faults.THAT_KEEP_DISKS.stream()
          .filter(fault -> fault != Faults.Fault.CLOCK_JUMP && fault != Faults.Fault.CLOCK_RATE)
          .toList();

  private static final Duration STORM = Duration.ofSeconds(3);
  private static final Duration THROTTLING = Duration.ofSeconds(8);

  private final SimCluster cluster;
  private final Simulation simulation;
  private final Visitors visitors;
  private final List<Kind> kinds;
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

  Mishaps(SimCluster cluster, Visitors visitors, List<Kind> kinds) {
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
    visitors.start(pauses.stream().reduce(Duration.ofSeconds(4), Duration::plus));
    for (Duration pause : pauses) {
      visitors.burst();
      simulation.runFor(Duration.ofMillis(1));
      Kind kind = any(kinds);
      SimMember node =
          random.nextInt(4) > 0 && !cluster.left.contains(victim) ? victim : any(cluster.present());
      note(kind + " " + node);
      step(kind, node);
      simulation.runFor(pause);
    }
  }

  /**
   * Within a lease, beyond a failover, or beyond the time for which a seed waits for the others.
   */
  private Duration pause() {
    return Duration.ofMillis(any(List.of(0, 200, 1000, 2000, 11_000)) + random.nextInt(500));
  }

  private void step(Kind kind, SimMember node) {
    switch (kind) {
      case CRASH -> stop(node);
      case RESTART -> {
        stop(node);
        node.start();
      }
      case RESTART_ALL -> restartAll();
      case PAUSE -> hang(node);
      case SLOW_CPU -> {
        node.throttle(THROTTLING);
        lastFor(THROTTLING);
      }
      case SLOW_DISK -> {
        if (node.machine.isRunning()) {
          node.slowDisk(20 + random.nextInt(100));
        }
      }
      case ISOLATE -> {
        isVictimIsolated |= node == victim;
        cluster.network.isolate(List.of(node.machine));
      }
      case LOSE_POWER -> loseDisk(node, this::losePower);
      case WIPE -> loseDisk(node, this::wipe);
      case FORGET -> loseDisk(node, this::forget);
      case WRONG_CLOCK -> setClock(node);
      case CHANGE_RING -> changeRing(node);
      case FLUSH -> visitors.flush();
      case EVICT -> evict(node);
      case SCARCE_MEMORY -> node.isMemoryScarce = true;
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
      later(random.nextInt(4000), () -> startIfDown(node));
    }
  }

  private void startIfDown(SimMember node) {
    if (!node.machine.isRunning() && !cluster.left.contains(node)) {
      node.start();
    }
  }

  private void hang(SimMember node) {
    if (cluster.running().contains(node)) {
      node.pause();
      later(
          500 + random.nextInt(2500),
          () -> {
            if (node.machine.isPaused()) {
              node.resume();
            }
          });
    }
  }

  private void loseDisk(SimMember node, Consumer<SimMember> loss) {
    if (!hasLostDisk) {
      hasLostDisk = true;
      loss.accept(node);
    }
  }

  private void losePower(SimMember node) {
    node.losePower();
    later(random.nextInt(2000), () -> startIfDown(node));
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
      }
    }
  }

  private void changeRing(SimMember node) {
    switch (random.nextInt(4)) {
      case 0 -> join();
      case 1 -> command(asked -> asked.node().admin().leave(node.id()));
      case 2 -> command(asked -> asked.node().admin().reweigh(node.id(), 50 + random.nextInt(100)));
      default -> command(asked -> asked.node().admin().cancelPlan());
    }
  }

  private void join() {
    if (cluster.present().size() < MAX_NODES) {
      note("a node joins");
      cluster.addInPlaceOfAFormerNode().start();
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
    cluster.endFaults();
    for (SimMember node : cluster.present()) {
      node.eviction().limit(0, EvictionPolicy.VOLATILE_LRU);
      node.isMemoryScarce = false;
    }
    visitors.start(Duration.ofSeconds(4));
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
      join();
      cluster.healAndFinishPlans();
    }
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
    var unused = simulation.after(Duration.ofMillis(millis).toNanos(), "a mishap", what);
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
