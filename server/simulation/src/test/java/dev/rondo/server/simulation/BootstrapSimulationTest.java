package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.placement.ringchange.ForgetResult;
import dev.rondo.cluster.ring.ClusterIdentity;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingCodec;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.cluster.upgrade.ClusterVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Seeds that start without a ring, and clusters that meet. A seed that lost its disk replaces no
 * ring, contact merges no clusters that have data, and those that an operator merges keep theirs.
 */
final class BootstrapSimulationTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static SimCluster withSeeds(Simulation simulation, int nodes, int seeds) {
    return SimCluster.of(simulation, nodes).seeds(seeds).fixedShares().build();
  }

  private static SimCluster withoutBootstrapQuorum(Simulation simulation, int nodes, int seeds) {
    SimCluster cluster = withSeeds(simulation, nodes, seeds);
    cluster.needsSeedMajority = false;
    return cluster;
  }

  private static ClusterIdentity identity(SimMember member) {
    return member.node().ring().identity();
  }

  private static String reply(SimCluster cluster, SimMember at, String line) {
    return cluster.ask(at, Level.Named.QUORUM, List.of(line.split("; "))).text();
  }

  /** Starts nodes that reach only each other, and waits until they serve. */
  private static void startApart(SimCluster cluster, List<SimMember> group) {
    cluster.network.isolate(group.stream().map(member -> member.machine).toList());
    group.forEach(SimMember::start);
    cluster.simulation.runUntil(
        "the group has a ring", LIMIT, () -> group.stream().allMatch(SimMember::isServing));
    cluster.simulation.runFor(Duration.ofSeconds(3));
  }

  @Test
  void aSeedWaitsForAMajorityOfTheSeeds() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = withSeeds(simulation, 4, 3);

          cluster.member(0).start();
          cluster.member(3).start(); // no seed, so it does not count
          simulation.runFor(Duration.ofSeconds(30));
          assertThat(cluster.running()).allMatch(member -> member.node().ring() == null);

          cluster.member(1).start();
          simulation.runUntil("there is a ring", LIMIT, cluster.member(1)::isServing);
          assertThat(identity(cluster.member(1)).isProvisional()).isFalse();
        });
  }

  @Test
  void wipedSeedServesNoKeysWhileItIsCutOff() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = withSeeds(simulation, 3, 3);
          cluster.heal();
          reply(cluster, cluster.member(0), "SET lock held");
          SimMember empty = cluster.wipe(cluster.member(2));
          cluster.network.isolate(List.of(empty.machine));
          empty.start();
          simulation.runFor(Duration.ofSeconds(45));

          assertThat(empty.node().ring()).isNull();
          assertThat(empty.isServing()).isFalse();
        });
  }

  @Test
  void storedProvisionalClusterServesOnlyOnceAMajorityOfItsSeedsHasJoined() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = withoutBootstrapQuorum(simulation, 3, 3);
          SimMember first = cluster.member(0);
          startApart(cluster, List.of(first));
          assertThat(reply(cluster, first, "SET a 1")).isEqualTo("OK");
          Ring ring = first.node().ring();
          first.crash();
          first.disk.ring.save(
              RingCodec.encode(
                  ring.with(new ClusterIdentity(first.id(), ClusterVersion.PREVIOUS, 1, true))));
          cluster.needsSeedMajority = true;
          first.start();
          simulation.runFor(Duration.ofSeconds(20));
          for (String line :
              List.of("SET lock 1 NX", "GET a", "MSET a 1 b 2", "MGET a b", "KEYS *", "DBSIZE")) {
            assertThat(reply(cluster, first, line))
                .startsWith("CLUSTERDOWN this cluster serves no keys");
          }

          cluster.heal();

          assertThat(cluster.members).noneMatch(member -> identity(member).isProvisional());
          assertThat(reply(cluster, cluster.member(2), "MGET a b")).isEqualTo("1, (nil)");
        });
  }

  /** Nodes of the previous release would not follow into a cluster without precedence. */
  @Test
  void mergeIsRefusedUntilTheUpgradeIsComplete() {
    SimCluster cluster = withoutBootstrapQuorum(new Simulation(1), 4, 4);
    cluster.member(2).protocolVersion = ClusterVersion.PREVIOUS;
    meet(cluster, 1, "SET a 1", "SET b 2");

    assertThatThrownBy(
            () -> cluster.member(0).node().admin().merge(identity(cluster.member(3)).founder()))
        .hasMessageContaining("upgrade");
  }

  /** Two clusters, of which the first has precedence, and whose nodes come into contact. */
  private static void meet(SimCluster cluster, int size, String inFirst, String inSecond) {
    startApart(cluster, cluster.members.subList(0, 3));
    reply(cluster, cluster.member(0), inFirst);
    startApart(cluster, cluster.members.subList(3, 3 + size));
    reply(cluster, cluster.member(3), inSecond);
    cluster.simulation.runFor(Duration.ofSeconds(1));
    cluster.network.heal();
    cluster.simulation.runFor(Duration.ofSeconds(15));
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "1, 3", "3, 0", "3, 3"})
  void clustersWithDataMergeOnlyAtAnOperatorsCommand(int size, int givenUp) {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = withoutBootstrapQuorum(simulation, 3 + size, 3 + size);
          meet(cluster, size, "SET a 1", "SET b 2");
          assertThat(reply(cluster, cluster.member(0), "MGET a b")).isEqualTo("1, (nil)");
          assertThat(reply(cluster, cluster.member(3), "MGET a b")).isEqualTo("(nil), 2");
          SimMember survivor = cluster.member(3 - givenUp);
          ClusterIdentity identity = identity(survivor);

          cluster.merge(cluster.member(givenUp), survivor);
          simulation.runUntil(
              "all have entered",
              LIMIT,
              () ->
                  cluster.members.stream()
                      .allMatch(member -> identity(member).isSameCluster(identity)));
          cluster.heal();

          for (SimMember member : cluster.members) {
            assertThat(reply(cluster, member, "MGET a b")).isEqualTo("1, 2");
          }
        });
  }

  @ParameterizedTest
  @CsvSource({"GET a, SET a 1, 3", "SET a 1, GET a, 0"})
  void clusterThatNeverStoredAKeyYieldsWhateverItsAge(String inFirst, String inSecond, int used) {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = withoutBootstrapQuorum(simulation, 6, 6);
          meet(cluster, 3, inFirst, inSecond);
          cluster.heal();

          List<NodeId> founders =
              cluster.members.subList(used, used + 3).stream().map(SimMember::id).toList();
          for (SimMember member : cluster.members) {
            assertThat(identity(member).founder()).isIn(founders);
            assertThat(reply(cluster, member, "GET a")).isEqualTo("1");
          }
        });
  }

  @Test
  void olderOfTwoUnusedClustersSurvives() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = withoutBootstrapQuorum(simulation, 6, 6);
          meet(cluster, 3, "GET a", "GET a");
          cluster.heal();

          List<NodeId> older = cluster.members.subList(0, 3).stream().map(SimMember::id).toList();
          assertThat(cluster.members)
              .allMatch(member -> older.contains(identity(member).founder()));
        });
  }

  @Test
  void clusterWhoseKeysAreAllPurgedDoesNotYieldAfterARestart() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster =
              SimCluster.of(simulation, 6)
                  .seeds(6)
                  .repair(FaultInjector.REPAIR)
                  .fixedShares()
                  .build();
          cluster.needsSeedMajority = false;
          startApart(cluster, cluster.members.subList(0, 3));
          reply(cluster, cluster.member(0), "SET a 1");
          List<SimMember> emptied = cluster.members.subList(3, 6);
          startApart(cluster, emptied);
          reply(cluster, cluster.member(3), "SET b 2; DEL b");
          simulation.runUntil(
              "the tombstone is purged",
              Duration.ofMinutes(3),
              Duration.ofSeconds(5),
              () -> {
                emptied.forEach(member -> member.node().repair().begin());
                return emptied.stream().allMatch(member -> member.rows().isEmpty());
              });
          emptied.forEach(SimMember::crash);
          emptied.forEach(SimMember::start);

          cluster.network.heal();
          simulation.runFor(Duration.ofSeconds(15));

          assertThat(reply(cluster, cluster.member(3), "GET a")).isEqualTo(Answer.NIL);
        });
  }

  @Test
  void formerDonorThatHasYetToFollowIsAwaitedAndCannotBeForgottenWhileItRuns() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = withoutBootstrapQuorum(simulation, 4, 3);
          SimMember old = cluster.member(0);
          SimMember first = cluster.member(2);
          SimMember follower = cluster.member(3);
          startApart(cluster, List.of(old, cluster.member(1)));
          reply(cluster, old, "SET used 1");
          follower.runAlone(Map.of("own", "1"), _ -> {});
          cluster.network.isolate(List.of(first.machine, follower.machine));
          first.start();
          simulation.runUntil("it has a cluster of its own", LIMIT, first::isServing);
          follower.start();
          simulation.runUntil(
              "the follower has handed over its key, and joined",
              LIMIT,
              () ->
                  first.node().ring().contains(follower.id())
                      && first.node().topology().plan() == null);

          cluster.network.heal();
          cluster.network.cut(follower.machine, cluster.member(1).machine); // so it cannot enter
          cluster.merge(first, old);
          simulation.runUntil(
              "one has entered", LIMIT, () -> identity(first).equals(identity(old)));
          simulation.runFor(Duration.ofSeconds(3));

          assertThat(identity(follower)).isNotEqualTo(identity(old));
          assertThat(old.node().state().donors()).contains(follower.id());
          assertThat(old.node().admin().forget(follower.id())).isEqualTo(ForgetResult.LIVE);
          if (simulation.schedule().variant("follower is lost")) {
            follower.vanish();
            cluster.forget(old, follower);
          }
          cluster.heal();
          assertThat(cluster.present()).allMatch(member -> identity(member).equals(identity(old)));
          assertThat(reply(cluster, old, "MGET own unknown")).isEqualTo("1, (nil)");
        });
  }

  /** With even seeds the empty nodes have a ring already. */
  @Test
  void singleNodeBringsItsDataToACluster() {
    Seeds.run(
        Seeds.count(2, 4),
        simulation -> {
          SimCluster cluster = withSeeds(simulation, 3, 3);

          SimMember single = cluster.member(2);
          single.runAlone(Map.of("own", "1"), _ -> {});

          if (simulation.schedule().variant("seeds start apart")) {
            startApart(cluster, List.of(cluster.member(0), cluster.member(1)));
          }
          cluster.heal();

          single.crash();
          simulation.runFor(Duration.ofSeconds(2));
          assertThat(reply(cluster, cluster.member(0), "GET own")).isEqualTo("1");
        });
  }

  /** The only seed is a majority by itself, and its clock makes its cluster look older. */
  @Test
  void wipedOnlySeedLosesAlthoughItsClockIsBehind() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = withSeeds(simulation, 3, 1);
          cluster.heal();
          SimMember old = cluster.member(1);
          ClusterIdentity identity = identity(old);
          reply(cluster, old, "SET a 1");
          SimMember empty = cluster.wipe(cluster.member(0));
          empty.machine.jumpWallClock(Duration.ofDays(-1));
          startApart(cluster, List.of(empty, cluster.add()));
          simulation.runUntil(
              "the second node has joined", LIMIT, () -> empty.node().topology().plan() == null);

          cluster.network.heal();
          simulation.runUntil("the rings have met", LIMIT, () -> identity(empty).equals(identity));
          cluster.replace(old, cluster.member(0), empty);
          cluster.heal();
          assertThat(cluster.present()).allMatch(member -> identity(member).equals(identity));
          assertThat(reply(cluster, empty, "GET a")).isEqualTo("1");
        });
  }
}
