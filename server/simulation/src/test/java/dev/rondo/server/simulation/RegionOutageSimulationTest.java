package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.FormatMethod;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.admin.status.Service;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/**
 * Whole regions restart while the others are unreachable, also with wrong clocks, and both sides
 * change the same keys. The seed chooses the layout and the outages. No key has a rule.
 */
final class RegionOutageSimulationTest {
  private static final Level LOCAL = Level.Named.LOCAL_QUORUM;
  private static final List<String> REGIONS = List.of("east", "west", "north");

  /** How long a region needs to serve if it waits for no other. */
  private static final Duration START = Duration.ofSeconds(15);

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final List<Duration> CLOCK_ERRORS =
      List.of(
          Duration.ZERO,
          Duration.ofDays(1),
          Duration.ZERO,
          Duration.ofHours(2),
          Duration.ofDays(-1));

  private enum Outage {
    /** The other regions are lost, and then the region restarts. */
    SURVIVOR_RESTARTS,
    /** The region is down for a while, and starts before its link. */
    STARTS_BEFORE_LINK,
    /** During a partition, the region replaces a node by one with the same address. */
    REPLACES_NODE
  }

  private static final class World {
    final Simulation simulation;
    final RandomGenerator random;
    final SimCluster cluster;
    final Set<SimMember> substitutes = new HashSet<>();
    final StringBuilder story = new StringBuilder();
    int outages;

    World(Simulation simulation, boolean needsSpareNodes) {
      this.simulation = simulation;
      this.random = simulation.randomFor("outages");
      List<String> regions = REGIONS.subList(0, any(List.of(2, 2, 2, 3)));
      int size = needsSpareNodes ? 3 : any(List.of(1, 1, 2, 3));
      int nodes = size * regions.size() + (size == 2 ? 1 : 0);
      this.cluster =
          FormedRings.formed(
              SimCluster.of(simulation, nodes)
                  .seeds(nodes)
                  .centres(regions)
                  .replicas(size == 2 ? 1 : 3)
                  .wanDelay(Duration.ofMillis(5 + random.nextInt(50)))
                  .slowPercent(random.nextInt(20))
                  .build());
      note("%d nodes in %s", nodes, regions);
      watchDisks();
      awaitCatchUp();
    }

    <T> T any(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    @FormatMethod
    void note(String format, Object... values) {
      story.append("%n%9.1f ms  ".formatted(simulation.nowNanos() / 1e6));
      story.append(format.formatted(values));
    }

    /** Only a substitute lacks what it once had. */
    void watchDisks() {
      assertThat(cluster.running())
          .as("the nodes that take their disks for old copies")
          .filteredOn(node -> node.node().recovery().wentBack())
          .allMatch(substitutes::contains);
      var _ = simulation.after(Duration.ofMillis(50).toNanos(), "disks", this::watchDisks);
    }

    void awaitCatchUp() {
      simulation.runUntil(
          "the regions have caught up",
          Duration.ofMinutes(3),
          Duration.ofMillis(100),
          () ->
              cluster.present().stream()
                  .allMatch(node -> node.isTimeAgreed() && SharedKeys.hasCaughtUp(node)));
      simulation.runFor(Duration.ofSeconds(4)); // for the merges that an expiry has contested
    }

    Answer ask(String region, String line) {
      return cluster.ask(any(cluster.presentIn(region)), LOCAL, List.of(line.split("; ", -1)));
    }

    static boolean isReady(SimMember node) {
      return Service.of(node.node(), LOCAL, LOCAL).reads();
    }

    /** A region that passes its readiness probe serves. */
    void awaitReady(String region, Duration limit) {
      simulation.runUntil(
          region + " is ready",
          limit,
          Duration.ofMillis(100),
          () -> cluster.presentIn(region).stream().allMatch(World::isReady));
      simulation.runFor(Duration.ofSeconds(2));
      assertThat(ask(region, "SET probe:" + region + " 1").text()).isEqualTo("OK");
    }

    void play(Outage outage) {
      String alone = any(cluster.centres());
      List<SimMember> nodes = cluster.presentIn(alone);
      List<SimMember> others =
          cluster.present().stream().filter(node -> !nodes.contains(node)).toList();
      String healthy = any(others).dataCentre();
      Duration error =
          outage == Outage.REPLACES_NODE || nodes.size() > others.size()
              ? Duration.ZERO
              : CLOCK_ERRORS.get(simulation.schedule().sweep(CLOCK_ERRORS.size()));
      note("%s: %s, with clocks that are off by %s", alone, outage, error);
      SplitUsers users = new SplitUsers(this::ask, random, "outage" + outages++ + ":", healthy);
      users.logIn(() -> any(cluster.centres()));
      awaitCatchUp();
      Runnable cut =
          () -> cluster.network.isolate(others.stream().map(node -> node.machine).toList());
      switch (outage) {
        case SURVIVOR_RESTARTS -> {
          cut.run();
          simulation.runFor(Duration.ofSeconds(8));
          nodes.forEach(SimMember::crash);
          simulation.runFor(Duration.ofMillis(random.nextInt(20_000)));
          start(nodes, error);
        }
        case STARTS_BEFORE_LINK -> {
          nodes.forEach(SimMember::crash);
          long stoppedNanos = simulation.nowNanos();
          simulation.runFor(Duration.ofSeconds(3 + random.nextInt(30)));
          cut.run();
          start(nodes, error);
          waitWithoutLink(nodes, stoppedNanos);
        }
        case REPLACES_NODE -> {
          cut.run();
          simulation.runFor(Duration.ofMillis(random.nextInt(8000)));
          replace(any(nodes));
        }
      }
      if (error.isNegative()) {
        simulation.runFor(START);
      } else {
        awaitReady(alone, outage == Outage.REPLACES_NODE ? PATIENCE : START);
      }
      if (random.nextInt(3) == 0) {
        note("the other regions restart too");
        others.forEach(SimMember::crash);
        others.forEach(SimMember::start);
        awaitReady(healthy, PATIENCE);
      }
      users.useBothSides(alone, error);
      heal(nodes, error);
      cluster.centres().forEach(users::check);
    }

    void start(List<SimMember> nodes, Duration error) {
      nodes.forEach(node -> node.machine.jumpWallClock(error));
      nodes.forEach(SimMember::start);
    }

    /** The region must not serve at once, and its lag must cover its absence. */
    void waitWithoutLink(List<SimMember> nodes, long stoppedNanos) {
      boolean isCommanded = random.nextBoolean();
      for (long seconds = isCommanded ? 10 : PATIENCE.toSeconds() - 1; seconds > 0; seconds--) {
        simulation.runFor(Duration.ofSeconds(1));
        long absentMillis = Duration.ofNanos(simulation.nowNanos() - stoppedNanos).toMillis();
        for (SimMember node : nodes) {
          assertThat(isReady(node)).as("%s is ready without its link", node).isFalse();
          assertThat(node.node().regionProgress().lags())
              .as("the lags of %s", node)
              .allMatch(lag -> lag.millis() >= absentMillis)
              .allMatch(lag -> lag.isKnown() || !node.node().state().isReady());
        }
      }
      if (isCommanded) {
        note("an operator lets it serve");
        any(nodes).node().regionProgress().serveAlone();
      }
    }

    void replace(SimMember lost) {
      SimMember fresh = cluster.wipe(lost);
      substitutes.add(fresh);
      fresh.start();
      simulation.runFor(Duration.ofSeconds(3));
      cluster.replace(cluster.presentIn(lost.dataCentre()).getFirst(), lost, fresh);
      simulation.runUntil(
          "the substitute counts in its region",
          PATIENCE,
          Duration.ofMillis(100),
          () -> fresh.isServing() && !fresh.node().state().scopeOf(LOCAL).isRecovering());
    }

    void heal(List<SimMember> wrong, Duration error) {
      Runnable correct = () -> wrong.forEach(node -> node.machine.jumpWallClock(error.negated()));
      boolean isCorrectedFirst = random.nextInt(3) == 0;
      note(
          "the link returns, and the clocks are corrected %s",
          isCorrectedFirst ? "first" : "later");
      if (isCorrectedFirst) {
        correct.run();
      }
      cluster.network.heal();
      awaitCatchUp();
      if (!isCorrectedFirst) {
        correct.run();
      }
      cluster.heal();
      awaitCatchUp();
    }
  }

  @Test
  void regionsSurviveAloneAndMergeWithoutRules() {
    Seeds.run(Seeds.count(4, 45), RegionOutageSimulationTest::play);
  }

  private static void play(Simulation simulation) {
    List<Outage> outages = new ArrayList<>();
    outages.add(simulation.schedule().variant("outage", List.of(Outage.values())));
    if (Effort.IS_FULL) {
      outages.add(Outage.values()[simulation.randomFor("second outage").nextInt(2)]);
    }
    World world = new World(simulation, outages.contains(Outage.REPLACES_NODE));
    try {
      outages.forEach(world::play);
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(
          "%s\nafter:%s%s".formatted(failure, world.story, world.cluster.describe()), failure);
    }
  }
}
