package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.MessageCodec;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.RegionMessages;
import dev.rondo.cluster.network.transport.RelayMessages;
import dev.rondo.cluster.region.RegionLag;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.SimNode;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.config.EvictionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How soon, and for how many bytes, a region gets the writes that no stream brings. */
final class RegionCatchUpSimulationTest {
  private static final Level LOCAL = Level.Named.LOCAL_QUORUM;
  private static final long BODIES_BYTES =
      (long) RenewedSessions.COUNT * RenewedSessions.BODY_BYTES;

  private static SimCluster unformed(Simulation simulation, String... names) {
    return SimCluster.of(simulation, 3 * names.length)
        .seeds(3 * names.length)
        .centres(List.of(names))
        .wanDelay(Duration.ofMillis(35))
        .repair(FaultInjector.REPAIR)
        .fixedShares()
        .build();
  }

  private static SimCluster regions(Simulation simulation, String... names) {
    SimCluster cluster = FormedRings.formed(unformed(simulation, names));
    awaitLag(cluster, cluster.present(), 60);
    return cluster;
  }

  private static void awaitLag(SimCluster cluster, List<SimMember> nodes, int seconds) {
    cluster.simulation.runUntil(
        "the lag is about a second",
        Duration.ofSeconds(seconds),
        Duration.ofMillis(100),
        () -> nodes.stream().allMatch(node -> SharedKeys.lagsLessThan(node, 1500)));
  }

  private static void isolate(SimCluster cluster, String region) {
    cluster.network.isolate(cluster.in(region).stream().map(node -> node.machine).toList());
  }

  private static boolean isAnyDown(SimCluster cluster) {
    return cluster.present().stream()
        .anyMatch(each -> each.node().state().liveOthers().size() < cluster.present().size() - 1);
  }

  private static String ask(SimCluster cluster, String region, String line) {
    return cluster.ask(cluster.in(region).getFirst(), LOCAL, List.of(line)).text();
  }

  @Test
  void lagReturnsSoonAfterOneNodeHasFailedOrRestarted() {
    Seeds.run(
        Seeds.count(1, 6),
        simulation -> {
          SimCluster cluster = regions(simulation, "east", "west");
          new RenewedSessions(cluster, "east").startRenewals();
          SimMember victim = cluster.member(simulation.schedule().sweep(6));

          victim.vanish();
          simulation.runFor(Duration.ofSeconds(2));
          awaitLag(cluster, cluster.running(), 15);

          victim.start();
          simulation.runFor(Duration.ofSeconds(2));
          awaitLag(cluster, cluster.running(), 15);
        });
  }

  /** A dropped write would cost a comparison of all its sender's slots. */
  @Test
  void shortOutageDropsNoWrite() {
    Seeds.run(
        Seeds.count(2, 8),
        simulation -> {
          SimCluster cluster = regions(simulation, "east", "west");
          RenewedSessions sessions = new RenewedSessions(cluster, "east");
          simulation.runFor(Duration.ofSeconds(11)); // the number of live nodes is steady
          AtomicLong reportedDrops = new AtomicLong();
          cluster.network.addTap((_, _, _, message) -> {
            if (message instanceof RegionMessages.Report report && report.ofRegion().hasDropped()) {
              reportedDrops.incrementAndGet();
            }
          });

          isolate(cluster, "west");
          IntStream.range(0, 20).forEach(_ -> sessions.startRenewals());
          simulation.runFor(Duration.ofSeconds(3));
          sessions.stop();
          cluster.network.heal();
          awaitLag(cluster, cluster.present(), 15);

          assertThat(reportedDrops).hasValue(0);
        });
  }

  @Test
  void beyondTheBoundOfTheBacklogEachMissingBodyCrossesOnceUnderLoad() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = regions(simulation, "east", "west");
          new RenewedSessions(cluster, "east").startRenewals();
          isolate(cluster, "west");
          simulation.runFor(Duration.ofSeconds(3));
          RenewedSessions missing = new RenewedSessions(cluster, "east");
          simulation.runFor(Duration.ofSeconds(12));
          for (SimMember node : cluster.in("east")) {
            node.hints.targets().forEach(target -> node.hints.giveUp(target, Long.MAX_VALUE));
          }
          cluster.limitWan(400_000);
          cluster.network.heal();

          List<SimNode> east = cluster.in("east").stream().map(node -> node.machine).toList();
          AtomicLong rowBytes = new AtomicLong();
          AtomicLong rowsWhileDown = new AtomicLong();
          cluster.network.addTap((from, _, _, message) -> {
            if (message instanceof ReadMessages.ReadReply && east.contains(from)) {
              rowBytes.addAndGet(MessageCodec.frame(message).tailBytes());
              // The first rows cross before all nodes have heard from each other again.
              if (rowBytes.get() > BODIES_BYTES / 20 && isAnyDown(cluster)) {
                rowsWhileDown.incrementAndGet();
              }
            }
          });

          awaitLag(cluster, cluster.present(), 30);

          assertThat(rowBytes.get()).isBetween(BODIES_BYTES / 2, BODIES_BYTES * 5 / 4);
          assertThat(rowsWhileDown).as("the rows leave room for heartbeats").hasValue(0);
          for (int i = 0; i < RenewedSessions.COUNT; i += 10) {
            assertThat(ask(cluster, "west", "HLEN " + missing.key(i))).isEqualTo("2");
          }
        });
  }

  @Test
  void minorityOfARegionAnnouncesNoExpiryOfWhatItsMajorityHasRenewed() {
    Seeds.run(
        Seeds.count(1, 5),
        simulation -> {
          SimCluster cluster = unformed(simulation, "east", "west");
          ExpiryEvents events = new ExpiryEvents(cluster);
          FormedRings.formed(cluster);
          awaitLag(cluster, cluster.present(), 30);
          List<String> idle = IntStream.range(0, 30).mapToObj(i -> "idle" + i).toList();
          List<String> active = IntStream.range(0, 30).mapToObj(i -> "active" + i).toList();
          idle.forEach(key -> ask(cluster, "east", "SET " + key + " v EX 8"));
          active.forEach(key -> ask(cluster, "east", "SET " + key + " v EX 8"));
          simulation.runFor(Duration.ofSeconds(1));

          List<SimMember> majority = cluster.in("east").subList(0, 2);
          cluster.network.isolate(majority.stream().map(node -> node.machine).toList());
          simulation.runFor(Duration.ofSeconds(4));
          for (String key : active) {
            List<String> renewal = List.of("EXPIRE " + key + " 1800");
            assertThat(cluster.ask(majority.getFirst(), Level.Named.LOCAL_QUORUM, renewal).text())
                .isEqualTo("1");
          }
          simulation.runFor(Duration.ofSeconds(8));
          cluster.network.heal();
          simulation.runFor(Duration.ofSeconds(10));

          assertThat(events.publishedKeys).containsExactlyInAnyOrderElementsOf(idle);
        });
  }

  /** The collection crosses in ranges, one round trip after the other, while the east writes it. */
  @Test
  void largeCollectionInTheBacklogDelaysNoLogout() {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = regions(simulation, "east", "west");
          SimMember east = cluster.in("east").getFirst();
          List<String> sessions = SimClient.keys("{ranking}session", 20);
          sessions.forEach(key -> ask(cluster, "east", "SET " + key + " ada"));
          simulation.runFor(Duration.ofSeconds(1));
          isolate(cluster, "west");
          String members =
              IntStream.range(0, 1500).mapToObj(i -> " 1 m" + i).collect(Collectors.joining());
          assertThat(ask(cluster, "east", "ZADD {ranking}" + members)).isEqualTo("1500");
          AtomicLong added = new AtomicLong();
          new SimClient(cluster, _ -> true)
              .repeat(
                  Duration.ofMillis(20),
                  Duration.ofSeconds(12),
                  next -> {
                    long score = added.incrementAndGet();
                    String line =
                        "ZADD {ranking} %d %s%d".formatted(score, "n".repeat(400), score % 9);
                    SimClient.send(cluster, east, LOCAL, line, _ -> next.run());
                  });
          simulation.runFor(Duration.ofSeconds(5));
          cluster.network.heal();
          simulation.runUntil(
              "the link is back", Duration.ofSeconds(10), () -> !isAnyDown(cluster));
          long healedNanos = simulation.nowNanos();

          for (String key : sessions) {
            assertThat(ask(cluster, "east", "DEL " + key)).isEqualTo("1");
            simulation.runUntil(
                "the logout of " + key + " has arrived",
                Duration.ofMillis(1500),
                Duration.ofMillis(50),
                () -> cluster.hasEqualCopies(CommitScene.key(key)));
            simulation.runFor(Duration.ofMillis(200));
          }

          assertThat(ask(cluster, "west", "EXISTS {ranking}")).as("it takes longer").isEqualTo("0");
          long millis = Duration.ofNanos(simulation.nowNanos() - healedNanos).toMillis();
          assertThat(cluster.in("west")).noneMatch(node -> SharedKeys.lagsLessThan(node, millis));
          awaitLag(cluster, cluster.present(), 120);
          assertThat(ask(cluster, "west", "ZCARD {ranking}")).isEqualTo("1509");
        });
  }

  /** Clients wait while a node evicts, so that must take no round trip across the WAN. */
  @Test
  void evictionAfterLocalWritesDoesNotWaitForTheWan() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = regions(simulation, "east", "west");
          List<SimMember> east = cluster.in("east");
          SimClient.keys("cached", 900).forEach(key -> ask(cluster, "east", "SET " + key + " v"));
          simulation.runFor(Duration.ofSeconds(1));

          east.forEach(node -> node.eviction().limit(1, EvictionPolicy.ALLKEYS_RANDOM));

          simulation.runUntil(
              "all keys are evicted",
              Duration.ofMillis(400),
              () -> east.stream().mapToInt(node -> node.eviction().evictedKeys()).sum() == 900);
          awaitLag(cluster, cluster.present(), 10);
        });
  }

  @Test
  void locksAndElementsThatBothRegionsGaveAwayAreFound() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = regions(simulation, "east", "west");
          List<String> queues = List.of("jobs:mail", "moved:mail", "fair:mail", "user42:inbox");
          queues.forEach(key -> ask(cluster, "east", "RPUSH " + key + " a b c d e f"));
          ask(cluster, "east", "SET passed:1 a NX");
          ask(cluster, "east", "DEL passed:1");
          simulation.runFor(Duration.ofSeconds(1));
          isolate(cluster, "west");
          simulation.runFor(Duration.ofMillis(simulation.schedule().sweep(2) * 5000L));
          for (String region : cluster.centres()) {
            assertThat(ask(cluster, region, "SET lock:1 " + region + " NX EX 90")).isEqualTo("OK");
            assertThat(ask(cluster, region, "LPOP jobs:mail")).isEqualTo("a");
            assertThat(ask(cluster, region, "LPOP user42:inbox")).isEqualTo("a");
            assertThat(ask(cluster, region, "RPOPLPUSH moved:mail active")).isEqualTo("f");
            ask(cluster, region, "SET cache:1 " + region);
            ask(cluster, region, "SET limit:1 0 NX EX 90");
          }
          ask(cluster, "east", "LPOP fair:mail");
          ask(cluster, "west", "RPOP fair:mail");
          ask(cluster, "west", "SET passed:1 b NX");
          cluster.heal();
          awaitLag(cluster, cluster.present(), 15);

          assertThat(
                  cluster.present().stream().flatMap(node -> node.node().doubleClaims().stream()))
              .map(found -> found.prefix() + (found.locks() > 0 ? "lock" : "element"))
              .containsOnly("lock:lock", "jobs:element", "moved:element", "element");
        });
  }

  @Test
  void survivorsExchangeTheLastWritesOfALostRegion() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = regions(simulation, "east", "west", "north");
          assertThat(ask(cluster, "east", "SET session ada")).isEqualTo("OK");
          simulation.runFor(Duration.ofSeconds(1));
          for (SimMember from : cluster.in("east")) {
            cluster.in("west").forEach(to -> cluster.network.cut(from.machine, to.machine));
          }
          cluster.network.drop((_, _, message) -> message instanceof RelayMessages.Relay);
          assertThat(ask(cluster, "east", "DEL session")).isEqualTo("1");
          simulation.runFor(Duration.ofMillis(200));
          cluster.in("east").forEach(SimMember::vanish);
          assertThat(ask(cluster, "north", "EXISTS session")).isEqualTo("0");
          assertThat(ask(cluster, "west", "EXISTS session")).isEqualTo("1");

          simulation.runFor(Duration.ofSeconds(20));

          assertThat(ask(cluster, "west", "EXISTS session")).isEqualTo("0");
          for (RegionLag lag : cluster.in("west").getFirst().node().regionProgress().lags()) {
            assertThat(lag.exceeds(1500))
                .as("%s", lag)
                .isEqualTo(lag.region().name().equals("east"));
          }
        });
  }
}
