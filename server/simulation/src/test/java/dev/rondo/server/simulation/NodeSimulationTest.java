package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.FormedRings.formed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.placement.ringchange.ForgetResult;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.Effort;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/**
 * What whole nodes promise together, each under many seeds. Acknowledged writes survive faults,
 * quorum reads never go back, and nodes form one ring in any order.
 */
final class NodeSimulationTest {
  private static final Duration STORM = Duration.ofSeconds(Effort.of(6, 10));

  private static final LinkQuality LOSSY =
      new LinkQuality(Duration.ofNanos(100_000), Duration.ofMillis(100), 0.2, 0);

  private static SimCluster cluster(Simulation simulation) {
    RandomGenerator random = simulation.newRandom();
    return SimCluster.of(simulation, 3 + random.nextInt(3))
        .sloppy(random.nextBoolean())
        .slowPercent(random.nextInt(40))
        .fixedShares()
        .build();
  }

  /** All kinds of commands, on some keys that are overwritten and some that count. */
  private static List<Workload> mixed() {
    Workload writing =
        new Workload(
            List.of(Kind.GET, Kind.SET, Kind.SET, Kind.DEL, Kind.SET_NX),
            SimClient.keys("mixed", 8),
            SimClient.thinking(40));
    Workload reading =
        new Workload(List.of(Kind.GET), SimClient.keys("mixed", 8), SimClient.thinking(40));
    Workload counting =
        new Workload(List.of(Kind.GET, Kind.INCR), SimClient.keys("n", 3), SimClient.thinking(40));
    return List.of(writing, writing, counting, reading, reading, counting);
  }

  /** Few keys that are read much more than written, and never deleted. */
  private static List<Workload> hot() {
    Workload writing =
        new Workload(List.of(Kind.SET), SimClient.keys("hot", 2), SimClient.thinking(40));
    Workload reading =
        new Workload(List.of(Kind.GET), SimClient.keys("hot", 2), SimClient.thinking(20));
    return List.of(writing, writing, reading, reading, reading, reading);
  }

  private static void storm(SimCluster cluster, List<Workload> workloads) {
    storm(cluster, workloads, Faults.THAT_KEEP_DISKS);
  }

  private static void storm(SimCluster cluster, List<Workload> workloads, List<Fault> harms) {
    Workload.start(cluster, workloads, STORM);
    Faults.start(cluster, harms, STORM);
    cluster.simulation.runFor(STORM);
    cluster.heal();
    cluster.simulation.runFor(History.ANSWER_WITHIN);
    cluster.history.checkAllAnswered();
  }

  @Test
  void acknowledgedWritesSurviveFaultsAndReplicasBecomeEqual() {
    Seeds.run(
        Seeds.count(1, 25),
        simulation -> {
          SimCluster cluster = formed(cluster(simulation));
          storm(cluster, mixed());
          cluster.history.checkNothingIsLost(cluster);
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  /** Fields, items and members that writes meet on, some of them in collections that are large. */
  private static List<Workload> collecting() {
    Duration thinking = SimClient.thinking(30);
    List<Kind> hash = List.of(Kind.HSET, Kind.HSET, Kind.HDEL, Kind.HGETALL);
    List<Kind> list = List.of(Kind.RPUSH, Kind.RPUSH, Kind.LPOP, Kind.LRANGE, Kind.DEL);
    List<Kind> sortedSet = List.of(Kind.ZADD, Kind.ZADD, Kind.ZREM, Kind.ZRANGE);
    List<Kind> set = List.of(Kind.SADD, Kind.SADD, Kind.SREM, Kind.SMEMBERS);
    List<Kind> stream = List.of(Kind.XADD, Kind.XADD, Kind.XTRIM, Kind.XRANGE);
    List<Workload> workloads = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      workloads.add(new Workload(set, SimClient.keys("set", 1), thinking));
      workloads.add(new Workload(stream, SimClient.keys("stream", 1), thinking));
      workloads.add(new Workload(hash, SimClient.keys("hash", 2), thinking));
      workloads.add(new Workload(list, SimClient.keys("list", 2), thinking));
      workloads.add(new Workload(sortedSet, SimClient.keys("zset", 2), thinking));
    }
    return workloads;
  }

  @Test
  void collectionsMatchTheirRowVersions() {
    Seeds.run(
        Seeds.count(1, 25),
        simulation -> {
          SimCluster cluster = formed(cluster(simulation));
          storm(cluster, collecting());
          cluster.history.checkNothingIsLost(cluster);
          cluster.history.checkReplicasAreEqual(cluster);
          cluster.history.checkCollectionsAreWhatWasWritten(cluster);
        });
  }

  @Test
  void quorumReadsOfCollectionsNeverGoBack() {
    Seeds.run(
        Seeds.count(15),
        simulation -> {
          int size = simulation.schedule().variant("nodes", List.of(3, 4, 5));
          SimCluster cluster =
              formed(SimCluster.of(simulation, size).slowPercent(20).fixedShares().build());
          storm(cluster, collecting());
          cluster.history.checkNoReaderGoesBack();
        });
  }

  /** The history refuses two writes that are the same event of the same node. */
  @Test
  void writesHaveUniqueNamesAfterPowerFailures() {
    Seeds.run(
        Seeds.count(2, 15), simulation -> storm(formed(cluster(simulation)), mixed(), Faults.ALL));
  }

  @Test
  void quorumReadsNeverGoBack() {
    Seeds.run(
        Seeds.count(1, 40),
        simulation -> {
          int size = simulation.schedule().variant("nodes", List.of(3, 4, 5));
          SimCluster cluster =
              formed(SimCluster.of(simulation, size).slowPercent(20).fixedShares().build());
          storm(cluster, hot());
          cluster.history.checkNoReaderGoesBack();
        });
  }

  @Test
  void recoveredCoordinatorHasMissedWrites() {
    Seeds.run(
        Seeds.count(6),
        simulation -> {
          SimCluster cluster = formed(cluster(simulation));
          for (SimMember member : cluster.members) {
            CatchUpCheck.watch(cluster, member);
          }
          Workload workload =
              new Workload(List.of(Kind.SET), SimClient.keys("k", 10), SimClient.thinking(40));
          Workload.start(cluster, Collections.nCopies(4, workload), Duration.ofSeconds(60));
          RandomGenerator random = simulation.newRandom();
          for (int i = 0; i < 3; i++) {
            goAwayForAWhile(cluster, random);
          }
          cluster.heal();
        });
  }

  private static void goAwayForAWhile(SimCluster cluster, RandomGenerator random) {
    SimMember member = cluster.member(random.nextInt(cluster.members.size()));
    for (int times = 1 + random.nextInt(3); times > 0; times--) {
      int how = random.nextInt(4);
      switch (how) {
        case 0 -> member.crash();
        case 1 -> member.vanish();
        case 2 -> member.pause();
        default -> {
          cluster.network.isolate(List.of(member.machine));
          letPass(cluster, random);
          member.vanish();
          member.start();
        }
      }
      letPass(cluster, random);
      switch (how) {
        case 0, 1 -> member.start();
        case 2 -> member.resume();
        default -> cluster.network.heal();
      }
      letPass(cluster, random);
    }
    cluster.awaitService(Duration.ofSeconds(20));
  }

  private static void letPass(SimCluster cluster, RandomGenerator random) {
    cluster.simulation.runFor(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 400 : 3000)));
  }

  /**
   * Messages between two nodes are lost for a while, so that one of them misses writes that the
   * third acknowledged; then the other one of the two crashes. The new coordinator must not count
   * on from its own copy.
   */
  @Test
  void newCoordinatorHasAcknowledgedWrites() {
    Seeds.run(
        Seeds.count(1, 20),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster =
              formed(
                  SimCluster.of(simulation, SimCluster.REPLICAS)
                      .slowPercent(random.nextInt(20))
                      .fixedShares()
                      .build());
          Workload counting =
              new Workload(List.of(Kind.INCR), SimClient.keys("n", 20), Duration.ofMillis(20));
          Workload locking =
              new Workload(
                  List.of(Kind.SET_NX), SimClient.keys("lock", 200), Duration.ofMillis(20));
          List<Workload> workloads =
              List.of(counting, counting, counting, counting, locking, locking);
          Workload.start(cluster, workloads, Duration.ofSeconds(Effort.of(2, 4)));
          simulation.runFor(Duration.ofMillis(500));
          int leaving = random.nextInt(SimCluster.REPLICAS);
          int lagging = (leaving + 1 + random.nextInt(SimCluster.REPLICAS - 1)) % 3;
          cluster.network.setQuality(
              cluster.member(leaving).machine, cluster.member(lagging).machine, LOSSY);
          simulation.runFor(Duration.ofMillis(300 + random.nextInt(300)));
          cluster.member(leaving).crash();
          simulation.runFor(Duration.ofSeconds(6));
          cluster.history.checkNoWriterWorksOnLess();
        });
  }

  @Test
  void countsAndSetNxAreExactWithoutFaults() {
    Seeds.run(
        Seeds.count(2, 10),
        simulation -> {
          SimCluster cluster = formed(cluster(simulation));
          Workload counting =
              new Workload(List.of(Kind.INCR), SimClient.keys("n", 2), Duration.ofMillis(5));
          Workload locking =
              new Workload(List.of(Kind.SET_NX), SimClient.keys("lock", 20), Duration.ofMillis(5));
          Workload.start(
              cluster, Collections.nCopies(4, counting), Duration.ofMillis(Effort.of(400, 2000)));
          Workload.start(
              cluster, Collections.nCopies(4, locking), Duration.ofMillis(Effort.of(400, 2000)));
          simulation.runFor(Duration.ofSeconds(Effort.of(2, 5)));
          cluster.history.checkAllAnswered();
          checkExact(cluster);
          cluster.history.checkNoReaderGoesBack();
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  private static void checkExact(SimCluster cluster) {
    for (Key key : cluster.history.keys()) {
      Set<String> answers = new HashSet<>();
      int done = 0;
      int won = 0;
      for (Operation operation : cluster.history.operations()) {
        if (operation.command.key().equals(key)) {
          assertThat(operation.isDone()).as("%s", operation).isTrue();
          done++;
          answers.add(operation.reply());
          won += operation.reply().equals("OK") ? 1 : 0;
        }
      }
      if (SimCommand.text(key.bytes()).startsWith("lock")) {
        assertThat(won).as("winners of %s", key).isEqualTo(1);
      } else {
        Entry copy = cluster.copies(key).getFirst();
        assertThat(answers).as("answers of %s", key).hasSize(done);
        assertThat(copy).isNotNull();
        assertThat(SimCommand.text(copy.stringValue())).isEqualTo(Integer.toString(done));
      }
    }
  }

  @Test
  void nodesStartedInAnyOrderFormOneRing() {
    Seeds.run(
        Seeds.count(4),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster = cluster(simulation);
          List<SimMember> order = new ArrayList<>(cluster.members);
          while (!order.isEmpty()) {
            order.remove(random.nextInt(order.size())).start();
            simulation.runFor(Duration.ofMillis(random.nextInt(2000)));
          }
          cluster.awaitService(Duration.ofSeconds(40));
          Workload filling =
              new Workload(
                  List.of(Kind.SET, Kind.SET, Kind.DEL),
                  SimClient.keys("k", 60),
                  SimClient.thinking(10));
          Workload.start(cluster, Collections.nCopies(4, filling), Duration.ofSeconds(8));
          simulation.runFor(Duration.ofSeconds(2));
          if (random.nextBoolean()) {
            cluster.network.setQuality(LOSSY);
          }
          for (int i = random.nextInt(2); i < 2; i++) {
            SimMember joining = cluster.add();
            joining.start();
            CatchUpCheck.watch(cluster, joining);
          }
          simulation.runFor(Duration.ofSeconds(6));
          cluster.heal();
          cluster.history.checkAllAnswered();
          cluster.history.checkNothingIsLost(cluster);
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  @Test
  void separatelyFoundedRingsMerge() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          int size = simulation.schedule().variant("nodes", List.of(3, 4, 5));
          SimCluster cluster = SimCluster.of(simulation, size).seeds(2).fixedShares().build();
          cluster.needsSeedMajority = false;
          cluster.network.isolate(List.of(cluster.member(0).machine));
          cluster.members.forEach(SimMember::start);
          simulation.runUntil(
              "there are two rings",
              Duration.ofSeconds(10),
              () -> cluster.members.stream().allMatch(member -> member.node().ring() != null));
          Workload workload =
              new Workload(List.of(Kind.SET), SimClient.keys("k", 20), SimClient.thinking(20));
          Workload.start(cluster, Collections.nCopies(3, workload), Duration.ofSeconds(3));
          simulation.runFor(Duration.ofSeconds(3));
          cluster.endFaults();
          cluster.merge(cluster.member(0), cluster.member(1));
          cluster.heal();
          cluster.history.checkAllAnswered();
          cluster.history.checkNothingIsLost(cluster);
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  /** As the addresses of container bridges, which every machine has for itself. */
  @Test
  void nodesWithWrongAddressFoundNoRing() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 3).seeds(3).fixedShares().build();
          for (SimMember member : cluster.members) {
            member.announce(new NodeAddress("bridge", 16379));
            member.start();
          }
          simulation.runFor(Duration.ofMinutes(2));
          assertThat(cluster.members).allMatch(member -> member.node().ring() == null);
          for (SimMember member : cluster.members) {
            member.crash();
            member.announce(member.machine.address());
            member.start();
          }
          cluster.awaitService(Duration.ofSeconds(40));
        });
  }

  /** A seed that is not there does not keep the others from serving. */
  @Test
  void ringIsFoundedWithoutSilentSeed() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 3).seeds(3).fixedShares().build();
          cluster.member(0).start();
          cluster.member(1).start();
          simulation.runUntil(
              "there is a ring",
              Duration.ofSeconds(40),
              () -> cluster.running().stream().allMatch(member -> member.node().ring() != null));
        });
  }

  @Test
  void clusterRecoversAfterAllNodesStopped() {
    Seeds.run(
        Seeds.count(5),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster = formed(cluster(simulation));
          Workload workload =
              new Workload(
                  List.of(Kind.SET, Kind.GET), SimClient.keys("k", 20), SimClient.thinking(20));
          Workload.start(cluster, Collections.nCopies(3, workload), Duration.ofSeconds(20));
          simulation.runFor(Duration.ofSeconds(2));
          cluster.members.forEach(SimMember::vanish);
          simulation.runFor(Duration.ofMillis(random.nextInt(3000)));
          List<SimMember> order = new ArrayList<>(cluster.members);
          while (!order.isEmpty()) {
            order.remove(random.nextInt(order.size())).start();
            simulation.runFor(Duration.ofMillis(random.nextInt(3000)));
          }
          cluster.awaitService(Duration.ofSeconds(20));
          cluster.runOut(Duration.ofSeconds(10));
          cluster.heal();
          cluster.history.checkAllAnswered();
          cluster.history.checkNothingIsLost(cluster);
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  /**
   * Two of three nodes are lost; the third starts again and waits, until an operator declares that.
   */
  @Test
  void lastNodeServesOnceOthersAreForgotten() {
    Seeds.run(
        Seeds.count(5),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster =
              formed(
                  SimCluster.of(simulation, 3)
                      .sloppy(random.nextBoolean())
                      .slowPercent(random.nextInt(20))
                      .fixedShares()
                      .build());
          Workload workload =
              new Workload(
                  List.of(Kind.SET, Kind.GET), SimClient.keys("k", 20), SimClient.thinking(20));
          Workload.start(cluster, Collections.nCopies(3, workload), Duration.ofSeconds(2));
          simulation.runFor(Duration.ofSeconds(5));
          SimMember survivor = cluster.member(random.nextInt(3));
          List<SimMember> gone =
              cluster.members.stream().filter(member -> member != survivor).toList();
          assertThat(survivor.node().admin().forget(gone.getFirst().id()))
              .isEqualTo(ForgetResult.LIVE);
          gone.forEach(SimMember::vanish);
          gone.forEach(member -> member.disk.wipe());
          if (random.nextBoolean()) {
            survivor.crash();
            survivor.start();
          }
          simulation.runFor(Duration.ofSeconds(20));
          assertThat(survivor.node().admin().forget(survivor.id())).isEqualTo(ForgetResult.SELF);
          for (SimMember member : gone) {
            assertThat(survivor.node().admin().forget(member.id())).isEqualTo(ForgetResult.DONE);
            assertThat(survivor.node().admin().forget(member.id())).isEqualTo(ForgetResult.UNKNOWN);
          }
          simulation.runUntil(
              "the survivor is UP",
              Duration.ofSeconds(10),
              () -> survivor.node().members().self().state() == MemberState.UP);
          int before = cluster.history.operations().size();
          Workload.start(cluster, List.of(workload), Duration.ofSeconds(2));
          simulation.runFor(Duration.ofSeconds(3));
          List<Operation> after =
              cluster.history.operations().subList(before, cluster.history.operations().size());
          assertThat(after).isNotEmpty().allMatch(Operation::isDone);
          cluster.heal();
          cluster.history.checkAllAnswered();
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  /** One of several nodes burns, and the others share its slots while clients go on. */
  @Test
  void forgottenNodesSlotsAreShared() {
    Seeds.run(
        Seeds.count(5),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster =
              formed(
                  SimCluster.of(simulation, 4 + random.nextInt(2))
                      .slowPercent(random.nextInt(20))
                      .fixedShares()
                      .build());
          Workload workload =
              new Workload(
                  List.of(Kind.SET, Kind.GET), SimClient.keys("k", 30), SimClient.thinking(20));
          Workload.start(cluster, Collections.nCopies(3, workload), Duration.ofSeconds(12));
          simulation.runFor(Duration.ofSeconds(2));
          SimMember gone = cluster.member(random.nextInt(cluster.members.size()));
          gone.vanish();
          cluster.left.add(gone);
          simulation.runFor(Duration.ofSeconds(5));
          SimMember teller = cluster.running().getFirst();
          assertThat(teller.node().admin().forget(gone.id())).isEqualTo(ForgetResult.DONE);
          simulation.runFor(Duration.ofSeconds(12));
          for (SimMember member : cluster.running()) {
            Ring ring = member.node().ring();
            assertThat(ring != null && !ring.contains(gone.id())).isTrue();
            assertThat(member.node().members().self().state()).isEqualTo(MemberState.UP);
          }
          cluster.history.checkNothingIsLost(cluster);
          cluster.heal();
          cluster.history.checkAllAnswered();
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  @Test
  void sameSeedGivesSameHistory() {
    long[] hashes = new long[4];
    for (int i = 0; i < hashes.length; i++) {
      Simulation simulation = new Simulation(1 + i / 2);
      storm(formed(cluster(simulation)), mixed());
      hashes[i] = simulation.traceHash();
    }
    assertThat(hashes[0]).isEqualTo(hashes[1]).isNotEqualTo(hashes[2]);
    assertThat(hashes[2]).isEqualTo(hashes[3]);
  }
}
