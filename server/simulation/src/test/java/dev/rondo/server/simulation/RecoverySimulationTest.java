package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node whose disk went back in time does not count until it has merged the other replicas. A
 * write survives a power failure if any replica kept it, and an old disk brings back nothing that
 * was deleted.
 */
final class RecoverySimulationTest {
  private static final int KEYS = 12;
  private static final Duration SECONDS = Duration.ofSeconds(8);

  /** Compares only when asked, and then settles what is a few seconds old. */
  private static final RepairSettings ASKED =
      new RepairSettings(() -> 100L << 20, 3_600_000, 3_600_000, 200, 4000, 2000);

  private SimCluster formed(Simulation simulation, int size) {
    return SimCluster.of(simulation, size)
        .seeds(size)
        .slowPercent(10)
        .repair(ASKED)
        .fixedShares()
        .formed();
  }

  /** Keys that the first node coordinates. */
  private static List<String> keys(SimCluster cluster) {
    return IntStream.range(0, KEYS)
        .mapToObj(i -> cluster.keyOf(cluster.member(0), "k" + i + "-"))
        .toList();
  }

  private static void run(SimCluster cluster, SimMember at, String command, List<String> keys) {
    for (String key : keys) {
      assertThat(cluster.ask(at, command.formatted(key)).isDone()).as(command, key).isTrue();
    }
  }

  private static void expect(
      SimCluster cluster,
      SimMember at,
      Level level,
      String command,
      List<String> keys,
      String reply) {
    for (String key : keys) {
      assertThat(cluster.ask(at, level, List.of(command.formatted(key))).text())
          .as("%s at node %s", command.formatted(key), at)
          .isEqualTo(reply);
    }
  }

  /** Also at ONE, which shows each node's own copy. */
  private static void expectEverywhere(
      SimCluster cluster, String command, List<String> keys, String reply) {
    for (SimMember member : cluster.running()) {
      expect(cluster, member, Level.Named.ONE, command, keys, reply);
      expect(cluster, member, Level.Named.QUORUM, command, keys, reply);
    }
  }

  private static boolean isMerging(SimMember member) {
    return member.node().recovery().isMerging();
  }

  private static void awaitMerging(SimCluster cluster, SimMember member) {
    cluster.simulation.runUntil("the node has noticed", SECONDS, () -> isMerging(member));
  }

  /** The first node and one other acknowledge a field. The first then loses it with its hints. */
  private static void loseFields(SimCluster cluster, List<String> keys, SimMember lagging) {
    SimMember first = cluster.member(0);
    cluster.network.isolate(List.of(lagging.machine));
    cluster.simulation.runFor(Duration.ofSeconds(2));
    run(cluster, first, "HSET %s a 1", keys);
    first.losePower();
  }

  @Test
  void powerFailureBesideALaggingNodeLosesNothing() {
    Seeds.run(
        Seeds.count(3, 3),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          List<String> keys = keys(cluster);
          loseFields(
              cluster, keys, cluster.member(simulation.schedule().variant("node", List.of(1, 2))));
          cluster.network.heal();
          cluster.member(0).start();
          if (simulation.schedule().variant("second power failure", List.of(true, false, false))) {
            simulation.runFor(Duration.ofMillis(2000 + simulation.newRandom().nextInt(500)));
            cluster.member(0).losePower();
            cluster.member(0).start();
            assertThat(isMerging(cluster.member(0))).isTrue();
          }
          cluster.awaitService(SECONDS);
          run(cluster, cluster.member(0), "HSET %s b 2", keys);
          for (SimMember member : cluster.members) {
            expect(cluster, member, Level.Named.QUORUM, "HMGET %s a b", keys, "1, 2");
          }
        });
  }

  @Test
  void clusterReturnsWithinSecondsAfterAllLostPower() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster =
              formed(simulation, simulation.schedule().variant("nodes", List.of(3, 5)));
          List<String> keys = keys(cluster);
          for (String key : keys) {
            run(cluster, cluster.member(0), "SET %s 1", List.of(key));
            simulation.runFor(Duration.ofMillis(100)); // each node forces its log at another time
          }
          cluster.members.forEach(SimMember::losePower);
          List<String> surviving =
              keys.stream()
                  .filter(key ->
                      cluster.members.stream()
                          .anyMatch(
                              node -> node.committed(new Key(0, SimCommand.bytes(key))) != null))
                  .toList();
          cluster.members.forEach(SimMember::start);
          cluster.awaitService(Duration.ofSeconds(12));
          assertThat(surviving).isNotEmpty();
          expectEverywhere(cluster, "GET %s", surviving, "1");
        });
  }

  /** Only the third node has the fields of the first, and is down for longer than a minute. */
  private List<String> loseFieldsAndTheirLastCopy(SimCluster cluster) {
    List<String> keys = keys(cluster);
    run(cluster, cluster.member(0), "HSET %s old 1", keys);
    cluster.simulation.runFor(Duration.ofSeconds(2));
    loseFields(cluster, keys, cluster.member(1));
    cluster.member(2).vanish();
    cluster.network.heal();
    cluster.member(0).start();
    cluster.simulation.runFor(Duration.ofSeconds(70));
    return keys;
  }

  /** A read would write the older row back under a higher ballot, and so erase the write. */
  @Test
  void recoveryWaitsForAReplicaThatIsDown() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          List<String> keys = loseFieldsAndTheirLastCopy(cluster);
          SimMember dead = cluster.member(2);

          for (SimMember member : cluster.running()) {
            assertThat(cluster.ask(member, "HGET " + keys.getFirst() + " a").isDone()).isFalse();
          }
          assertThat(cluster.member(0).node().recovery().unmerged()).containsExactly(dead.id());
          dead.start();
          cluster.awaitService(SECONDS);

          expect(cluster, cluster.member(0), Level.Named.QUORUM, "HGET %s a", keys, "1");
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recoveryEndsWhenThatReplicaIsDeclaredLost(boolean isReplaced) {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          List<String> keys = loseFieldsAndTheirLastCopy(cluster);
          SimMember dead = cluster.member(2);
          cluster.left.add(dead);

          if (isReplaced) {
            SimMember fresh = cluster.add();
            fresh.start();
            cluster.replace(cluster.member(1), dead, fresh);
          } else {
            cluster.forget(cluster.member(1), dead);
          }
          cluster.awaitService(Duration.ofSeconds(30));

          expectEverywhere(cluster, "HGET %s old", keys, "1");
        });
  }

  private static void purge(SimCluster cluster, List<String> keys) {
    cluster.simulation.runFor(Duration.ofSeconds(5));
    cluster.members.forEach(member -> member.node().repair().begin());
    cluster.awaitRows(
        "the tombstones are purged",
        Duration.ofSeconds(30),
        () ->
            keys.stream()
                .flatMap(key -> cluster.copies(new Key(0, SimCommand.bytes(key))).stream())
                .allMatch(copy -> copy == null));
  }

  /** Stops a node, copies its disk, and starts it again. */
  private static Runnable copyAtRest(SimCluster cluster, SimMember member) {
    member.crash();
    Runnable restore = member.disk.snapshot();
    member.start();
    cluster.awaitService(SECONDS);
    return restore;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oldCopyRevivesNothing(boolean purges) {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          SimMember first = cluster.member(0);
          List<String> keys = keys(cluster);
          List<String> deleted = keys.subList(0, KEYS / 2);
          List<String> renewed = keys.subList(KEYS / 2, KEYS);
          run(cluster, first, "HSET %s old 1", keys);
          Runnable restore = copyAtRest(cluster, first);
          run(cluster, first, "DEL %s", keys);
          if (purges) {
            purge(cluster, keys);
          }
          first.crash();
          simulation.runFor(Duration.ofSeconds(2));
          run(cluster, cluster.member(1), "HSET %s new 2", renewed);
          restore.run();
          first.start();

          awaitMerging(cluster, first);
          for (int look = 0; look < 2; look++) {
            assertThat(isMerging(first)).isEqualTo(look == 0);
            expectEverywhere(cluster, "EXISTS %s", deleted, "0");
            expectEverywhere(cluster, "HKEYS %s", renewed, "new");
            cluster.awaitService(SECONDS);
          }
        });
  }

  @Test
  void twoOldCopiesDoNotInfectEachOther() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          List<SimMember> restored = cluster.members.subList(0, 2);
          List<String> keys = keys(cluster);
          Runnable older = copyAtRest(cluster, restored.get(0));
          run(cluster, cluster.member(2), "SET %s 1", keys);
          Runnable newer = copyAtRest(cluster, restored.get(1));
          run(cluster, cluster.member(2), "DEL %s", keys);
          purge(cluster, keys);
          restored.forEach(SimMember::crash);
          older.run();
          newer.run();
          restored.forEach(SimMember::start);
          cluster.awaitService(SECONDS);
          expectEverywhere(cluster, "EXISTS %s", keys, "0");
        });
  }

  @Test
  void copyOfARunningNodeMissesNoFlushAndDeliversNoHints() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          SimMember first = cluster.member(0);
          SimMember away = cluster.member(2);
          List<String> keys = keys(cluster);
          away.crash();
          run(cluster, first, "SET %s 1", keys);
          simulation.runFor(Duration.ofSeconds(3));
          assertThat(first.node().hintsFor(away.id())).isPositive();
          Runnable restore = first.disk.snapshot();
          away.start();
          cluster.awaitService(SECONDS);
          long flushedAt = first.timeMillis() << 16;
          cluster.members.forEach(member -> member.flush(flushedAt));
          simulation.runFor(Duration.ofSeconds(12));
          first.crash();
          restore.run();
          first.start();
          awaitMerging(cluster, first);
          assertThat(first.node().hintsFor(away.id())).isZero();
          cluster.awaitService(SECONDS);
          expectEverywhere(cluster, "EXISTS %s", keys, "0");
        });
  }

  @Test
  void ordinaryRestartsNeedNoRecovery() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          SimMember first = cluster.member(0);
          cluster.members.forEach(SimMember::crash);
          cluster.members.forEach(SimMember::start);
          simulation.runFor(Duration.ofMillis(400));
          assertThat(cluster.members).noneMatch(member -> member.node().state().isRecovering());
          cluster.awaitService(SECONDS);

          cluster.member(2).vanish();
          first.crash();
          first.start();
          simulation.runFor(Duration.ofMillis(500)); // it grants no lease so early anyway
          assertThat(first.node().state().isRecovering()).isFalse();
        });
  }

  @Test
  void onlyReplicaDoesNotWait() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = formed(simulation, 1);
          cluster.member(0).losePower();
          cluster.member(0).start();
          simulation.runFor(Duration.ofMillis(100));
          assertThat(cluster.member(0).node().state().isRecovering()).isFalse();
        });
  }
}
