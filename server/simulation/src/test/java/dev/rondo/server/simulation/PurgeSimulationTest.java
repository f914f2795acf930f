package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** When tombstones are purged: soon if there are many, and also in the slot of a hot key. */
final class PurgeSimulationTest {
  private static final Duration SETTLE_AGE = Duration.ofSeconds(5);

  /** Settles only in a requested pass. */
  private static final RepairSettings ASKED = settings(3_600_000);

  /** A pass takes an hour, so nearly all slots are settled only for their tombstones. */
  private static final RepairSettings SCHEDULED = settings(500);

  private static final List<String> SESSIONS = SimClient.keys("{hot}session", 20);

  private static RepairSettings settings(long firstPassMillis) {
    return new RepairSettings(
        () -> 100L << 20, 3_600_000, firstPassMillis, 200, SETTLE_AGE.toMillis(), 2000);
  }

  private static SimCluster formed(Simulation simulation, int size, RepairSettings repair) {
    return SimCluster.of(simulation, size).repair(repair).fixedShares().formed();
  }

  /** Sends commands of one kind to some keys for a second. */
  private static void send(SimCluster cluster, Kind kind, List<String> keys) {
    Workload workload = new Workload(List.of(kind), keys, Duration.ofMillis(10));
    Workload.start(cluster, List.of(workload, workload), Duration.ofSeconds(1));
    cluster.simulation.runFor(Duration.ofMillis(1200));
  }

  private static void writeHotKey(
      SimCluster cluster, int clients, Level level, Duration thinking, Duration duration) {
    Workload hot = new Workload(List.of(Kind.SET), List.of("{hot}"), thinking, level, "");
    Workload.start(cluster, Collections.nCopies(clients, hot), duration);
  }

  private static long tombstones(SimCluster cluster) {
    return cluster.members.stream()
        .flatMap(member -> member.rows().values().stream())
        .filter(Entry::isTombstone)
        .count();
  }

  private static void awaitPurge(SimCluster cluster, Duration limit) {
    cluster.awaitRows("all tombstones are purged", limit, () -> tombstones(cluster) == 0);
  }

  @Test
  void onePassPurgesTheSlotOfAHotKey() {
    Seeds.run(
        Seeds.count(2, 6),
        simulation -> {
          SimCluster cluster = formed(simulation, 3, ASKED);
          send(cluster, Kind.SET, SESSIONS);
          send(cluster, Kind.DEL, SESSIONS);
          simulation.runFor(SETTLE_AGE.plusSeconds(1));
          assertThat(tombstones(cluster)).isPositive();
          Level level =
              simulation.schedule().variant("level", List.of(Level.Named.QUORUM, Level.Named.ONE));
          writeHotKey(cluster, 16, level, Duration.ZERO, Duration.ofMinutes(1));
          simulation.runFor(Duration.ofMillis(100));

          cluster.repair();

          awaitPurge(cluster, Duration.ofSeconds(1));
        });
  }

  @Test
  void manyTombstonesArePurgedWithoutAPass() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3 + simulation.newRandom().nextInt(2), SCHEDULED);
          writeHotKey(cluster, 4, Level.Named.QUORUM, Duration.ofMillis(40), Duration.ofMinutes(1));
          send(cluster, Kind.SET_PX, SimClient.keys("expiring", 20));
          send(cluster, Kind.SET, SESSIONS);
          send(cluster, Kind.DEL, SESSIONS);
          assertThat(tombstones(cluster)).isPositive();

          awaitPurge(cluster, SETTLE_AGE.multipliedBy(4));

          cluster.history.checkNoReadShowsWhatIsDead();
        });
  }

  @Test
  void fewTombstonesWaitForAPass() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = formed(simulation, 3, SCHEDULED);
          send(cluster, Kind.SET, SimClient.keys("lasting", 100));
          send(cluster, Kind.SET, List.of("one"));
          send(cluster, Kind.DEL, List.of("one"));

          simulation.runFor(SETTLE_AGE.multipliedBy(4));

          assertThat(tombstones(cluster)).isEqualTo(SimCluster.REPLICAS);
          cluster.repair();
          awaitPurge(cluster, Duration.ofSeconds(1));
        });
  }

  @Test
  void rowThatTheFirstReplicaHasPurgedIsDroppedByTheOthers() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3, ASKED);
          Key key = key("gone");
          SimMember first =
              member(cluster, cluster.member(0).node().state().replicas(key.slot()).getFirst());
          send(cluster, Kind.SET, List.of("gone"));
          BitSet slot = new BitSet();
          slot.set(key.slot());
          first.probe().store().settle(slot, first.applied(key).version().latest() + 1);
          first.alter(key, null);

          first.node().repair().begin();

          cluster.awaitRows(
              "no replica has the row",
              Duration.ofSeconds(30),
              () -> cluster.copies(key).stream().allMatch(Objects::isNull));
        });
  }

  /** Only the last replica has the deletions, and read repairs bring them to the first. */
  @Test
  void deletionThatArrivesDuringARoundReachesAllReplicas() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3, ASKED);
          List<String> names =
              SimClient.keys("k", 5000).stream().filter(name -> key(name).slot() < 64).toList();
          List<NodeId> replicas = cluster.member(0).node().state().replicas(0);
          SimMember first = member(cluster, replicas.get(0));
          send(cluster, Kind.SET, names);
          Map<Key, Entry> live = new HashMap<>();
          first.rows().keySet().forEach(key -> live.put(key, first.applied(key)));
          send(cluster, Kind.DEL, names);
          Map<Key, Entry> deleted = first.rows();
          deleted.values().removeIf(entry -> !entry.isTombstone());
          deleted.keySet().retainAll(live.keySet());
          for (Key key : deleted.keySet()) {
            first.alter(key, live.get(key));
            member(cluster, replicas.get(1)).alter(key, live.get(key));
          }
          simulation.runFor(SETTLE_AGE.plusSeconds(1));

          first.node().repair().begin();
          simulation.runUntil(
              "the last replica is being compared",
              Duration.ofSeconds(5),
              Duration.ofNanos(100_000),
              () -> deleted.keySet().stream().anyMatch(key -> first.applied(key).isTombstone()));
          deleted.forEach(first::alter);
          simulation.runFor(Duration.ofSeconds(3));
          cluster.repair();

          assertThat(deleted).hasSizeGreaterThan(5);
          for (Key key : deleted.keySet()) {
            assertThat(cluster.copies(key)).allMatch(copy -> copy == null || copy.isTombstone());
          }
        });
  }

  private static Key key(String name) {
    return new Key(0, SimCommand.bytes(name));
  }

  private static SimMember member(SimCluster cluster, NodeId id) {
    return cluster.members.stream().filter(each -> each.id().equals(id)).findFirst().orElseThrow();
  }

  @Test
  void deletedKeysNeverReturnInTheSlotOfAHotKey() {
    Seeds.run(
        Seeds.count(1, 20),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster = formed(simulation, 3 + random.nextInt(3), SCHEDULED);
          List<Kind> kinds = List.of(Kind.SET, Kind.SET_PX, Kind.DEL, Kind.DEL, Kind.SET_NX);
          List<String> keys = SimClient.keys("{hot}", 60);
          // rare enough for keys to be purged, and to be written again afterwards
          Workload churning = new Workload(kinds, keys, Duration.ofMillis(600));
          Workload reading = new Workload(List.of(Kind.GET), keys, Duration.ofMillis(100));
          Duration load = Duration.ofSeconds(40);
          Workload.start(cluster, List.of(churning, churning, reading), load);
          writeHotKey(cluster, 4, Level.Named.QUORUM, SimClient.thinking(40), load);
          for (int storm = 0; storm < 2; storm++) {
            Faults.start(cluster, Faults.THAT_KEEP_DISKS, Duration.ofSeconds(6));
            simulation.runFor(Duration.ofSeconds(6));
            cluster.heal();
            simulation.runFor(SETTLE_AGE.multipliedBy(2));
          }
          cluster.runOut(load);
          simulation.runFor(History.ANSWER_WITHIN);

          cluster.history.checkAllAnswered();
          cluster.history.checkNoReadShowsWhatIsDead();
          cluster.awaitTime();
          // a node purges early only while it has many tombstones
          simulation.runFor(SETTLE_AGE.multipliedBy(2));
          assertThat(cluster.members.stream().map(member -> member.node().repair().status()))
              .anyMatch(status -> status.purged() > 0);
          cluster.repair();
          cluster.history.checkNoCopyIsDead(cluster);
        });
  }
}
