package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The promises of {@code cluster/REGIONS.md}. The seed chooses the layout, the settings, and a
 * sequence of disasters. Each region's own keys must behave as on one server all the time. Every
 * read must respect the reported lags.
 */
final class RegionSimulationTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration ROUND = RoamingUsers.TTL.plusSeconds(2);
  private static final Level LOCAL = Level.Named.LOCAL_QUORUM;

  /** To each other region; little more than the clients need. */
  private static final long SLOW_WAN_BYTES_PER_SECOND = 250_000;

  private enum Disaster {
    STORM,

    /** A region is away until the hints for its nodes are given up. Two of three have a QUORUM. */
    ABSENCE,

    LOSS,
    NEW_NODE,
    /** The majority of a region is cut off from its minority, and from the other regions. */
    SPLIT,
    /** The majority of a region is down for long, and returns behind a slow WAN. */
    MAJORITY_RETURNS,
    /** A WAN of twice the needed bandwidth is cut. */
    NARROW_WAN,

    /** Nodes fail on both sides of a partition. */
    PARTITION,
    /** All nodes of a region restart during a partition. */
    RESTART_ALONE
  }

  private static final class World {
    final Simulation simulation;
    final RandomGenerator random;
    final List<String> regions;
    final Duration oneWay;
    final SimCluster cluster;
    final Map<CommandMix, Traffic> traffics = new LinkedHashMap<>();
    final Map<CommandMix, Traffic> onlookers = new LinkedHashMap<>();
    final SimClient client;
    final RoamingUsers users;
    final Diarists diarists;
    final long wanBytesPerSecond;
    final SharedKeys sharedKeys;
    final MixedLevels mixedLevels;

    /** The keys that were written at a level of the whole cluster. */
    final Map<String, Level> global = new LinkedHashMap<>();

    World(Simulation simulation) {
      this.simulation = simulation;
      random = simulation.randomFor("disasters");
      Deployment deployment = Deployment.withRegions(simulation);
      regions = deployment.regions();
      oneWay = deployment.wanDelay();
      cluster = FormedRings.formed(deployment.build(simulation));
      client = new SimClient(cluster, _ -> true);
      wanBytesPerSecond = deployment.wanBytesPerSecond();
      for (CommandMix kind : CommandMix.ALL) {
        CommandMix mix = kind.named(random);
        String home = anyOf(regions);
        traffics.put(mix, new Traffic(cluster, LOCAL, node -> node.dataCentre().equals(home)));
        onlookers.put(mix, new Traffic(cluster, LOCAL, node -> !node.dataCentre().equals(home)));
      }
      ReportedLags lags = new ReportedLags(cluster);
      users = new RoamingUsers(cluster, lags, regions, 40);
      diarists = new Diarists(cluster, lags, () -> false);
      sharedKeys = new SharedKeys(cluster);
      mixedLevels = new MixedLevels(cluster, () -> false);
    }

    /** The bytes per second on the busiest line between the regions. */
    long measureWan() {
      List<Long> before = regions.stream().map(region -> cluster.wanFrom(region).bytes()).toList();
      simulation.runFor(Duration.ofSeconds(2));
      return IntStream.range(0, regions.size())
          .mapToLong(i -> (cluster.wanFrom(regions.get(i)).bytes() - before.get(i)) / 2)
          .max()
          .orElseThrow();
    }

    <T> T anyOf(List<T> some) {
      return some.get(random.nextInt(some.size()));
    }

    void cutOff(String region) {
      cluster.network.heal(); // a new node begins outside of an earlier partition

      cluster.network.isolate(
          cluster.presentIn(region).stream().map(node -> node.machine).toList());
    }

    void play(Disaster disaster) {
      String away = anyOf(regions);
      String survivor = anyOf(regions.stream().filter(region -> !region.equals(away)).toList());
      simulation.trace(disaster + " of " + away, 0);
      traffics.forEach(
          (mix, traffic) -> traffic.start(3, mix.writes(), SimClient.thinking(200), ROUND));
      onlookers.forEach(
          (mix, traffic) -> traffic.start(1, mix.reads(), SimClient.thinking(200), ROUND));
      writeGlobally();
      switch (disaster) {
        case STORM -> {
          Faults.startOneAtATime(
              cluster,
              Faults.THAT_KEEP_DISKS.stream().filter(fault -> fault != Fault.CLOCK_RATE).toList(),
              ROUND);
          long endNanos = simulation.nowNanos() + ROUND.plus(Faults.MAX_LENGTH).toNanos();
          while (simulation.nowNanos() < endNanos) {
            writeGlobally();
            simulation.runFor(Duration.ofMillis(200));
          }
        }
        case ABSENCE -> {
          cutOff(away);
          simulation.runFor(ROUND);
          for (SimMember holder : cluster.running()) {
            cluster
                .presentIn(away)
                .forEach(node ->
                    holder.hints.giveUp(node.node().state().self().actor(), Long.MAX_VALUE));
          }
          cluster.network.heal();
          simulation.runFor(Duration.ofSeconds(3));
        }
        case PARTITION -> {
          cutOff(away);
          operate(survivor, away);
          operate(away, away);
          simulation.runFor(ROUND);
        }
        case LOSS -> {
          cluster.presentIn(away).forEach(SimMember::vanish);

          operate(survivor, away);
          users.restarts(away);
          cluster.endFaults();
          long endNanos = simulation.nowNanos() + LIMIT.toNanos();
          do {
            assertThat(simulation.nowNanos()).as("%s serves", away).isLessThan(endNanos);
            simulation.runFor(Duration.ofMillis(100));
            users.readAll(away);
          } while (!cluster.presentIn(away).stream().allMatch(this::serves));
        }
        case RESTART_ALONE -> {
          cutOff(away);
          simulation.runFor(ROUND);
          cluster.presentIn(away).forEach(SimMember::crash);
          simulation.runFor(Duration.ofMillis(random.nextInt(3000)));
          cluster.presentIn(away).forEach(SimMember::start);
          traffics.forEach(
              (mix, traffic) -> traffic.start(3, mix.writes(), SimClient.thinking(200), ROUND));
          simulation.runUntil(
              away + " serves",
              LIMIT,
              () -> cluster.presentIn(away).stream().allMatch(this::serves));
          simulation.runFor(ROUND);
          operate(away, away);
        }
        case NEW_NODE -> {
          SimMember fresh = cluster.addIn(away);
          fresh.start();
        }
        case SPLIT -> {
          cluster.network.isolate(majorityOf(away).stream().map(node -> node.machine).toList());
          simulation.runFor(ROUND.multipliedBy(2));
        }
        case MAJORITY_RETURNS -> {
          majorityOf(away).forEach(SimMember::crash);
          simulation.runFor(ROUND.multipliedBy(2));
          cluster.limitWan((regions.size() - 1) * SLOW_WAN_BYTES_PER_SECOND);
          cluster.endFaults();
          simulation.runFor(ROUND);
        }
        case NARROW_WAN -> cutNarrowWan(survivor, away);
      }
      cluster.limitWan(wanBytesPerSecond);
      if (disaster == Disaster.NEW_NODE) {
        cluster.healAndFinishPlans();
      } else {
        cluster.heal();
      }
      simulation.runUntil(
          "the regions have caught up",
          LIMIT,
          Duration.ofMillis(100),
          () -> cluster.present().stream().allMatch(SharedKeys::hasCaughtUp));
      regions.forEach(users::readAll);
    }

    /** All nodes of a region but one. */
    List<SimMember> majorityOf(String region) {
      List<SimMember> nodes = new ArrayList<>(cluster.presentIn(region));
      nodes.remove(anyOf(nodes));
      return nodes;
    }

    /** Catching up costs no more than keeping up, although the sessions are large. */
    void cutNarrowWan(String home, String away) {
      cluster.limitWan(0);
      RenewedSessions sessions = new RenewedSessions(cluster, home);
      simulation.runFor(ROUND);
      sessions.startRenewals();
      cluster.limitWan(2 * measureWan());
      cutOff(away);
      simulation.runFor(Duration.ofSeconds(10));
      cluster.network.heal();
      simulation.runUntil(
          "the lag is below 5 s",
          Duration.ofSeconds(20),
          Duration.ofMillis(100),
          () -> cluster.present().stream().allMatch(node -> SharedKeys.lagsLessThan(node, 5000)));
      sessions.stop();
    }

    /** A LOCAL_QUORUM read sees each acknowledged EACH_QUORUM write. */
    void writeGlobally() {
      String key = "global:" + simulation.nowNanos();
      Level level = client.random().nextInt(4) == 0 ? Level.Named.QUORUM : Level.Named.EACH_QUORUM;
      if (askAny(level, "SET " + key + " v").isDone()) {
        global.put(key, level);
        Answer read = askAny(level == Level.Named.QUORUM ? level : LOCAL, "GET " + key);
        assertThat(read.text()).as("%s after its write at %s", key, level).isNotEqualTo(Answer.NIL);
      }
    }

    Answer askAny(Level level, String line) {
      return cluster.ask(
          client.any(cluster.running().stream().filter(SimMember::takesClients).toList()),
          level,
          List.of(line));
    }

    /** A region has failures of its own while it cannot reach another, and must get over each. */
    void operate(String region, String away) {
      simulation.runFor(Duration.ofMillis(random.nextInt(3000)));
      for (int i = 0; i < 2; i++) {
        SimMember node = anyOf(cluster.presentIn(region));
        switch (random.nextInt(4)) {
          case 0 -> restart(node, SimMember::crash);
          case 1 -> {
            SimMember fresh = cluster.successorOf(node);
            fresh.rack = node.rack; // as the runbook demands

            cutOff(away);
            fresh.start();
            simulation.runFor(Duration.ofSeconds(3));
            cluster.replace(cluster.presentIn(region).getFirst(), node, fresh);
          }
          default -> restart(node, SimMember::losePower);
        }
        simulation.runUntil(
            region + " is up without " + away,
            LIMIT,
            Duration.ofMillis(50),
            () ->
                cluster.presentIn(region).stream()
                    .allMatch(each ->
                        serves(each) && each.node().members().self().state() == MemberState.UP));
        simulation.runFor(Duration.ofSeconds(1));
        for (SimMember each : cluster.presentIn(region)) {
          assertThat(
                  cluster
                      .ask(
                          each,
                          LOCAL,
                          List.of("MSET a:%d 1 b:%<d 2".formatted(simulation.nowNanos())))
                      .text())
              .isEqualTo("OK");
        }
      }
    }

    void restart(SimMember node, Consumer<SimMember> end) {
      end.accept(node);
      simulation.runFor(Duration.ofMillis(random.nextInt(2000)));
      node.start();
    }

    boolean serves(SimMember node) {
      ClusterState region = node.node().state().scopeOf(LOCAL);
      return node.takesClients()
          && region.isReady()
          && !region.isRecovering()
          && !region.awaitsOtherRegions();
    }

    void check() {
      users.stop();
      mixedLevels.check();
      diarists.stop();
      cluster.runOut(ROUND);
      sharedKeys.checkRegionsAgree();
      simulation.runFor(Duration.ofSeconds(2));

      traffics.forEach((mix, traffic) -> {
        for (String read : mix.reads()) {
          String atHome = traffic.ask(read);
          simulation.runFor(oneWay.multipliedBy(4)); // for its write-back
          assertThat(onlookers.get(mix).ask(read)).as(read).isEqualTo(atHome);
        }
        traffic.checkIsAsOnOneServerThatFails();
      });
      global.forEach(
          (key, level) -> assertThat(askAny(level, "GET " + key).text()).as(key).isEqualTo("v"));
    }
  }

  @Test
  void regionsKeepTheirPromisesThroughDisasters() {
    Seeds.run(Seeds.count(9, 27), RegionSimulationTest::play);
  }

  private static void play(Simulation simulation) {
    World world = new World(simulation);
    List<Disaster> all = List.of(Disaster.values());
    simulation.runFor(Duration.ofSeconds(3));
    world.play(simulation.schedule().variant("disaster", all));
    if (Effort.IS_FULL) {
      world.play(world.anyOf(all));
    }
    world.check();
  }
}
