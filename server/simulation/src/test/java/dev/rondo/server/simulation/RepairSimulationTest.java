package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.placement.ringchange.ForgetResult;
import dev.rondo.cluster.repair.antientropy.RepairSettings;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.Effort;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** What anti-entropy promises: replicas become equal, and what is dead stays dead. */
final class RepairSimulationTest {
  private static final Duration STORM = Duration.ofSeconds(30);

  /** Only when asked. */
  private static final RepairSettings ASKED =
      new RepairSettings(() -> 100L << 20, 3_600_000, 3_600_000, 200, 4000, 2000);

  /**
   * All the time, and settling what is older than a few requests take, and than clocks that go
   * wrong by a twentieth come apart.
   */
  private static final RepairSettings BUSY =
      new RepairSettings(() -> 100L << 20, 1500, 500, 200, 5000, 2000);

  private static final List<Fault> HARMS = Faults.THAT_KEEP_DISKS;

  private SimCluster formed(
      Simulation simulation, int size, boolean sloppy, RepairSettings repair) {
    RandomGenerator random = simulation.newRandom();
    return SimCluster.of(simulation, size)
        .sloppy(sloppy)
        .slowPercent(random.nextInt(30))
        .repair(repair)
        .fixedShares()
        .formed();
  }

  @Test
  void onePassRepairsAlteredRows() {
    Seeds.run(
        Seeds.count(10),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster =
              formed(simulation, 3 + random.nextInt(3), random.nextBoolean(), ASKED);
          Workload filling =
              new Workload(
                  List.of(Kind.SET, Kind.SET, Kind.DEL),
                  SimClient.keys("k", 80),
                  SimClient.thinking(20));
          Workload.start(cluster, Collections.nCopies(4, filling), Duration.ofSeconds(4));
          simulation.runFor(Duration.ofSeconds(12));
          if (random.nextBoolean()) {
            cluster.repair(); // everything is settled: what is missing then is not taken for purged
          }
          SimMember victim = cluster.member(random.nextInt(cluster.members.size()));
          List<Key> live = liveKeys(victim);
          Collections.shuffle(live, new java.util.Random(simulation.seed()));
          List<Key> altered = live.subList(0, Math.min(20, live.size()));
          altered.forEach(key -> victim.alter(key, random.nextBoolean() ? null : strange(random)));
          long before = differences(cluster);
          cluster.repair();
          assertThat(differences(cluster) - before).isGreaterThanOrEqualTo(altered.size());
          for (Key key : altered) {
            assertThat(cluster.copies(key)).as("%s", key).doesNotContainNull();
          }
          checkEqual(cluster);
          long after = differences(cluster);
          cluster.repair();
          assertThat(differences(cluster)).isEqualTo(after);
        });
  }

  @Test
  void onePassMakesUpForDroppedHints() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = formed(simulation, 3, false, ASKED);
          HintStore hints = cluster.member(0).hints;
          long target = cluster.member(1).id().actor();
          assertThat(hints.add(target, CommitScene.key("k"), null)).isTrue();
          hints.giveUp(target, Long.MAX_VALUE);
          assertThat(hints.overflown(target)).isTrue();

          cluster.repair();

          assertThat(hints.overflown(target)).isFalse();
        });
  }

  private static List<Key> liveKeys(SimMember member) {
    List<Key> live = new ArrayList<>();
    member
        .rows()
        .forEach((key, entry) -> {
          if (!entry.isTombstone()) {
            live.add(key);
          }
        });
    return live;
  }

  private static long differences(SimCluster cluster) {
    return cluster.members.stream()
        .mapToLong(member -> member.node().repair().status().differences())
        .sum();
  }

  /** A version that no other replica has. */
  private static Entry strange(RandomGenerator random) {
    long number = 1L + random.nextInt(1000);
    RowVersion clock = RowVersion.EMPTY.advance(99, number);
    return new Entry(
        DataType.STRING,
        clock,
        Entry.NO_EXPIRY,
        0,
        SingleElement.of(new Dot(99, number, number), SimCommand.bytes("strange")));
  }

  @Test
  void deletedKeysNeverReturnAndArePurged() {
    Seeds.run(
        Seeds.count(1, 20),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          // reads are checked only without fallback nodes, so an ordinary build has none
          boolean sloppy = random.nextBoolean() && Effort.IS_FULL;
          SimCluster cluster = formed(simulation, 3 + random.nextInt(3), sloppy, BUSY);
          List<Kind> kinds =
              List.of(Kind.SET, Kind.SET_PX, Kind.DEL, Kind.DEL, Kind.GET, Kind.SET_NX, Kind.GET);
          // so many that some are left alone after they were deleted, and show it if they return
          Workload churning = new Workload(kinds, SimClient.keys("c", 60), Duration.ofMillis(300));
          Workload.start(cluster, Collections.nCopies(6, churning), Duration.ofSeconds(22));
          Workload reading =
              new Workload(List.of(Kind.GET), SimClient.keys("c", 60), Duration.ofMillis(100));
          Workload.start(cluster, Collections.nCopies(2, reading), STORM);
          Faults.start(cluster, HARMS, STORM);
          awayForLong(cluster, random, Duration.ofSeconds(3));
          awayForLong(cluster, random, Duration.ofSeconds(17));
          simulation.runFor(STORM);
          cluster.heal();
          simulation.runFor(History.ANSWER_WITHIN);
          cluster.history.checkAllAnswered();
          if (!sloppy) {
            cluster.history.checkNoReadShowsWhatIsDead();
          }
          cluster.awaitTime();
          cluster.awaitRows(
              "all tombstones are purged",
              Duration.ofSeconds(60),
              () -> cluster.members.stream().allMatch(RepairSimulationTest::hasNoTombstones));
          checkEqual(cluster);
          cluster.history.checkNoCopyIsDead(cluster);
          long purged =
              cluster.members.stream()
                  .mapToLong(member -> member.node().repair().status().purged())
                  .sum();
          assertThat(purged).isPositive();
        });
  }

  /** As before, while nodes join, leave and get other weights. */
  @Test
  void deletedKeysNeverReturnWhileSlotsMove() {
    Seeds.run(
        Seeds.count(5),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster =
              formed(simulation, 3 + random.nextInt(2), random.nextBoolean(), BUSY);
          List<Kind> kinds = List.of(Kind.SET, Kind.SET_PX, Kind.DEL, Kind.DEL, Kind.SET_NX);
          Workload churning = new Workload(kinds, SimClient.keys("c", 60), Duration.ofMillis(300));
          Workload.start(cluster, Collections.nCopies(6, churning), Duration.ofSeconds(40));
          Faults.start(cluster, HARMS, Duration.ofSeconds(25));
          for (int i = 0; i < 6; i++) {
            simulation.runFor(Duration.ofMillis(2000 + random.nextInt(5000)));
            MovementSimulationTest.change(cluster, random);
          }
          cluster.runOut(Duration.ofSeconds(20));
          cluster.healAndFinishPlans();
          simulation.runFor(History.ANSWER_WITHIN);
          cluster.history.checkAllAnswered();
          cluster.awaitTime();
          cluster.awaitRows(
              "all tombstones are purged",
              Duration.ofMinutes(2),
              () -> cluster.present().stream().allMatch(RepairSimulationTest::hasNoTombstones));
          checkEqual(cluster);
          cluster.history.checkNoCopyIsDead(cluster);
        });
  }

  /** Long enough for what is deleted meanwhile to be purged, if that were allowed. */
  private static void awayForLong(SimCluster cluster, RandomGenerator random, Duration when) {
    SimMember member = cluster.member(random.nextInt(cluster.members.size()));
    cluster.simulation.after(
        when.toNanos(),
        "goes away for long",
        () -> {
          if (member.machine.isRunning()) {
            member.vanish();
            cluster.simulation.after(
                Duration.ofSeconds(11).toNanos(),
                "comes back",
                () -> {
                  if (!member.machine.isRunning()) {
                    member.start();
                  }
                });
          }
        });
  }

  private static boolean hasNoTombstones(SimMember member) {
    return member.rows().values().stream().noneMatch(Entry::isTombstone);
  }

  /** A node that does not answer keeps all nodes from purging; once it is back they go on. */
  @Test
  void tombstonesStayWhileReplicaIsUnreachable() {
    Seeds.run(
        Seeds.count(5),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster = formed(simulation, 3, true, BUSY);
          Workload setting =
              new Workload(List.of(Kind.SET), SimClient.keys("k", 10), Duration.ofMillis(20));
          Workload.start(cluster, List.of(setting), Duration.ofSeconds(1));
          simulation.runFor(Duration.ofSeconds(2));
          SimMember away = cluster.member(random.nextInt(3));
          away.vanish();
          Workload deleting =
              new Workload(List.of(Kind.DEL), SimClient.keys("k", 10), Duration.ofMillis(20));
          Workload.start(cluster, List.of(deleting), Duration.ofSeconds(4));
          simulation.runFor(Duration.ofSeconds(Effort.of(20, 40)));
          for (SimMember member : cluster.running()) {
            assertThat(member.rows().values()).isNotEmpty().allMatch(Entry::isTombstone);
          }
          away.start();
          cluster.heal();
          cluster.awaitTime();
          cluster.awaitRows(
              "all tombstones are purged",
              Duration.ofSeconds(60),
              () -> cluster.members.stream().allMatch(member -> member.rows().isEmpty()));
        });
  }

  /** A node that was declared lost is started on its old disk, where deleted keys still live. */
  @Test
  void deletedKeysDoNotReturnWithOldDisk() {
    Seeds.run(
        Seeds.count(5),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster = formed(simulation, 4, false, BUSY);
          List<String> keys = SimClient.keys("k", 40);
          Workload setting = new Workload(List.of(Kind.SET), keys, Duration.ofMillis(10));
          Workload.start(cluster, List.of(setting, setting), Duration.ofSeconds(2));
          simulation.runFor(Duration.ofSeconds(4));
          SimMember lost = cluster.member(1 + random.nextInt(3)); // the first is the only seed
          lost.vanish();
          simulation.runFor(Duration.ofSeconds(5));
          assertThat(cluster.member(0).node().admin().forget(lost.id()))
              .isEqualTo(ForgetResult.DONE);
          cluster.left.add(lost);
          Workload deleting = new Workload(List.of(Kind.DEL), keys, Duration.ofMillis(10));
          Workload.start(cluster, List.of(deleting, deleting), Duration.ofSeconds(4));
          cluster.awaitRows(
              "everything is purged",
              Duration.ofSeconds(60),
              () -> cluster.running().stream().allMatch(member -> member.rows().isEmpty()));
          Workload reading = new Workload(List.of(Kind.GET), keys, SimClient.thinking(5));
          Workload.start(
              cluster, Collections.nCopies(Effort.of(1, 4), reading), Duration.ofSeconds(25));
          // a node that takes slots does not know what the others had settled
          cluster.add().start();
          cluster.awaitService(Duration.ofSeconds(60));
          for (int starts = 0; starts < 2; starts++) {
            lost.start();
            simulation.runFor(Duration.ofSeconds(5));
            assertThat(lost.node().members().self().hasLeft()).isTrue();
            assertThat(lost.rows().values()).isNotEmpty().noneMatch(Entry::isTombstone);
            lost.crash();
          }
          simulation.runFor(Duration.ofSeconds(12));
          cluster.history.checkNoReadShowsWhatIsDead();
          for (SimMember member : cluster.present()) {
            assertThat(member.rows()).isEmpty();
          }
        });
  }

  private static void checkEqual(SimCluster cluster) {
    for (Key key : cluster.history.keys()) {
      if (!cluster.hasEqualCopies(key)) {
        throw new AssertionError("replicas of %s differ: %s".formatted(key, cluster.copies(key)));
      }
    }
  }
}
