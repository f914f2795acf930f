package dev.rondo.server.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.Effort;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Rows that a node cannot read: the others have them, and clients notice nothing. */
final class DamageSimulationTest {
  private static final Duration WORK = Duration.ofSeconds(Effort.of(4, 10));

  /** So rarely that only what reads and writes meet is found. */
  private static final RepairSettings NEVER =
      new RepairSettings(() -> 100L << 20, 3_600_000, 3_600_000, 200, 4000, 2000);

  /** A write recovers its row once, and fails if the row is damaged again before it is applied. */
  private static final Duration SAME_KEY_PAUSE = Duration.ofMillis(50);

  @Test
  void countsAreExactWithDamagedRows() {
    Seeds.run(
        Seeds.count(5),
        simulation ->
            MovementSimulationTest.checkExact(
                damaged(simulation, MovementSimulationTest.counting())));
  }

  @Test
  void rowsThatCannotBeRecoveredHoldUpNoOthers() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 3).repair(NEVER).fixedShares().formed();
          SimMember first = cluster.members.getFirst();
          List<Key> keys =
              SimClient.keys("k", 100).stream()
                  .map(name -> new Key(0, name.getBytes(UTF_8)))
                  .toList();
          SimClient.keys("k", 100)
              .forEach(name -> cluster.ask(first, Level.Named.ALL, List.of("SET " + name + " v")));
          simulation.runFor(Duration.ofSeconds(3));
          List<Key> lost = keys.subList(0, 90);
          lost.forEach(key -> cluster.members.forEach(member -> member.damage(key)));
          keys.subList(90, 100).forEach(first::damage);
          assertThat(first.unreadable()).hasSize(100);
          simulation.runFor(Duration.ofSeconds(5));
          assertThat(first.unreadable()).containsExactlyInAnyOrderElementsOf(lost);
        });
  }

  @Test
  void damagedRowsLoseAndRestoreNothing() {
    List<Kind> kinds = List.of(Kind.SET, Kind.DEL, Kind.GET, Kind.SET_NX);
    Workload workload = new Workload(kinds, SimClient.keys("k", 60), SimClient.thinking(20));
    Seeds.run(
        Seeds.count(5),
        simulation ->
            damaged(simulation, Collections.nCopies(5, workload))
                .history
                .checkNoReadShowsWhatIsDead());
  }

  @Test
  void lastReadableCopyRestoresTheOthers() {
    LeaseScene.play(
        3,
        scene -> {
          assertThat(List.of(scene.a, scene.b)).allMatch(member -> member.damage(LeaseScene.KEY));

          assertThat(scene.done(scene.a, Kind.INCR, "")).isEqualTo("2");
          assertThat(scene.get(scene.b)).isEqualTo("2");
        });
  }

  /** The silent replica may be the only other one that has the last write. */
  @Test
  void damagedRowIsNotRestoredWhileAReplicaIsSilent() {
    LeaseScene.play(
        3,
        scene -> {
          scene.isolate(scene.c);
          assertThat(scene.a.damage(LeaseScene.KEY)).isTrue();

          assertThat(scene.ended(scene.a, Kind.INCR, "").isDone()).isFalse();
          scene.pass(3000);
          assertThat(scene.a.unreadable()).containsExactly(LeaseScene.KEY);

          scene.cluster.network.heal();
          assertThat(scene.done(scene.a, Kind.INCR, "")).isEqualTo("2");
        });
  }

  /** A cluster in which clients were at work while rows were damaged, none of them in vain. */
  private SimCluster damaged(Simulation simulation, List<Workload> workloads) {
    RandomGenerator random = simulation.newRandom();
    int size = 3 + random.nextInt(2);
    SimCluster cluster =
        SimCluster.of(simulation, size)
            .sloppy(random.nextBoolean())
            .slowPercent(random.nextInt(30))
            .repair(NEVER)
            .fixedShares()
            .formed();
    Workload.start(cluster, workloads, WORK);
    Map<Key, Long> damagedAtNanos = new HashMap<>();
    int damaged = 0;
    for (long end = simulation.nowNanos() + WORK.toNanos(); simulation.nowNanos() < end; ) {
      for (SimMember member : cluster.members) {
        member.unreadable().forEach(key -> damagedAtNanos.put(key, simulation.nowNanos()));
      }
      simulation.runFor(Duration.ofMillis(1 + random.nextInt(20)));
      damaged += damageOne(cluster, random, damagedAtNanos, simulation.nowNanos()) ? 1 : 0;
    }
    assertThat(damaged).isGreaterThan(100);
    simulation.runFor(History.ANSWER_WITHIN);
    cluster.history.checkAllAnswered();
    assertThat(cluster.history.operations()).allMatch(Operation::isDone);
    cluster.history.checkNoReaderGoesBack();
    cluster.history.checkNoWriterWorksOnLess();
    cluster.history.checkNothingIsLost(cluster);
    for (SimMember member : cluster.members) {
      assertThat(member.rows().values()).noneMatch(Entry::isUnreadable);
    }
    cluster.history.checkReplicasAreEqual(cluster);
    return cluster;
  }

  /** Damages one copy of a key of which all replicas have the same; one copy at a time. */
  private static boolean damageOne(
      SimCluster cluster, RandomGenerator random, Map<Key, Long> damagedAtNanos, long nowNanos) {
    List<Key> keys = List.copyOf(cluster.history.keys());
    if (keys.isEmpty()) {
      return false;
    }
    Key key = keys.get(random.nextInt(keys.size()));
    Long before = damagedAtNanos.put(key, nowNanos);
    if (before != null && nowNanos - before < SAME_KEY_PAUSE.toNanos()) {
      return false;
    }
    List<@Nullable Entry> copies = new ArrayList<>();
    List<SimMember> holders = new ArrayList<>();
    for (SimMember member : cluster.members) {
      if (member.node().state().replicas(key.slot()).contains(member.id())) {
        holders.add(member);
        copies.add(member.applied(key));
      }
    }
    Entry first = copies.getFirst();
    boolean agree =
        first != null
            && copies.stream()
                .allMatch(copy -> copy != null && copy.version().equals(first.version()));
    return agree && holders.get(random.nextInt(holders.size())).damage(key);
  }
}
