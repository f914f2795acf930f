package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.data.keyspace.Level;
import dev.rondo.cluster.placement.ring.ClusterIdentity;
import dev.rondo.cluster.placement.ringchange.ForgetResult;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Seeds that start without a ring, and clusters that meet. A seed that lost its disk replaces no
 * ring, its deletions survive, and clusters that meet keep their data.
 */
final class BootstrapSimulationTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static SimCluster withSeeds(Simulation simulation, int nodes, int seeds) {
    return SimCluster.of(simulation, nodes).seeds(seeds).fixedShares().build();
  }

  private static ClusterIdentity identity(SimMember member) {
    return member.node().ring().identity();
  }

  private static String reply(SimCluster cluster, SimMember at, String line) {
    return cluster.ask(at, Level.Named.QUORUM, List.of(line.split("; "))).text();
  }

  private static String serial(SimCluster cluster, SimMember at, String line) {
    return cluster.ask(at, Level.Named.SERIAL, List.of(line)).text();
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
  void withTheSettingASeedWaitsForAMajorityOfTheSeeds() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = withSeeds(simulation, 4, 3);
          cluster.needsSeedMajority = true;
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
  void loneSeedRefusesSerialUntilAMajorityHasJoined() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = withSeeds(simulation, 3, 3);
          SimMember first = cluster.member(0);
          startApart(cluster, List.of(first));
          assertThat(reply(cluster, first, "SET a 1")).isEqualTo("OK");
          assertThat(reply(cluster, first, "DEL b")).isEqualTo("0");
          for (String line : List.of("SET lock 1 NX", "GET a", "MSET a 1 b 2")) {
            assertThat(serial(cluster, first, line)).startsWith("CLUSTERDOWN SERIAL is refused");
          }

          cluster.heal();
          assertThat(cluster.members).noneMatch(member -> identity(member).isProvisional());
          assertThat(serial(cluster, first, "SET lock 1 NX")).isEqualTo("OK");
          assertThat(reply(cluster, cluster.member(2), "MGET a b")).isEqualTo("1, (nil)");
        });
  }

  @Test
  void wipedSeedNeitherReplacesTheRingNorUndoesItsDeletions() {
    Seeds.run(
        Seeds.count(2, 4),
        simulation -> {
          SimCluster cluster = withSeeds(simulation, 3, 3);
          cluster.heal();
          SimMember old = cluster.member(0);
          ClusterIdentity identity = identity(old);
          List<String> strings =
              List.of(
                  "kept", "del", "getdel", "expire", "one", "two", "touched", "rewritten", "multi");
          strings.forEach(key -> reply(cluster, old, "SET " + key + " old"));
          List.of("visited", "reused")
              .forEach(key -> reply(cluster, old, "HSET " + key + " user ada"));
          SimMember empty = cluster.wipe(cluster.member(2));

          startApart(cluster, List.of(empty));

          for (String line :
              List.of(
                  "FLUSHALL",
                  "GET kept",
                  "DEL del",
                  "GETDEL getdel",
                  "EXPIRE expire 0",
                  "DEL one two touched rewritten visited",
                  "MULTI; DEL multi; SET added new; EXEC",
                  "DEL reused",
                  "HSET reused seen 1")) {
            assertThat(reply(cluster, empty, line)).doesNotContain("CLUSTERDOWN", "TIMEOUT");
          }
          simulation.runFor(Duration.ofSeconds(1));
          for (String line :
              List.of("EXPIRE touched 600", "SET rewritten new", "HSET visited seen 1")) {
            reply(cluster, old, line);
          }
          cluster.network.heal();
          simulation.runUntil("the rings have met", LIMIT, () -> identity(empty).equals(identity));
          if (simulation.schedule().variant("donor crashes")) {
            empty.crash(); // before it has handed anything over
            empty.start();
          }
          cluster.replace(old, cluster.member(2), empty);
          cluster.heal();

          cluster.member(1).crash(); // so that the new node's copies count
          simulation.runFor(Duration.ofSeconds(2));
          assertThat(reply(cluster, empty, "MGET kept added rewritten")).isEqualTo("old, new, new");
          assertThat(reply(cluster, old, "EXISTS del getdel expire one two touched multi"))
              .isEqualTo("0");
          assertThat(reply(cluster, old, "HGETALL visited")).isEqualTo("seen, 1");
          assertThat(reply(cluster, old, "HGETALL reused")).isEqualTo("seen, 1");
          assertThat(empty.applied(new Key(0, SimCommand.bytes("kept")))).isNotNull();
        });
  }

  @Test
  void provisionalClusterLosesWhateverItsClockSaysAndKeepsItsData() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = withSeeds(simulation, 5, 3);
          List<SimMember> older = List.of(cluster.member(0), cluster.member(1));
          startApart(cluster, older);
          ClusterIdentity identity = identity(older.get(0));
          SimMember lone = cluster.member(2);
          lone.machine.jumpWallClock(Duration.ofDays(-1)); // so that it looks older
          startApart(cluster, List.of(lone));
          reply(cluster, lone, "SET b 2");
          reply(cluster, older.get(0), "FLUSHALL"); // after that write
          IntStream.range(0, 10).forEach(i -> reply(cluster, older.get(0), "SET a" + i + " 1"));
          cluster.heal();

          assertThat(cluster.members).allMatch(member -> identity(member).equals(identity));
          IntStream.range(0, 10)
              .forEach(i -> assertThat(reply(cluster, lone, "GET a" + i)).isEqualTo("1"));
          assertThat(reply(cluster, older.get(1), "GET b")).isEqualTo("2");
        });
  }

  @Test
  void formerDonorThatHasYetToFollowIsAwaitedAndCannotBeForgottenWhileItRuns() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = withSeeds(simulation, 4, 3);
          SimMember old = cluster.member(0);
          SimMember first = cluster.member(2);
          SimMember follower = cluster.member(3);
          startApart(cluster, List.of(old, cluster.member(1)));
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
          cluster.needsSeedMajority = true;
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

  @Test
  void aRequestDuringTheHandoverSeesADeletionOfTheProvisionalCluster() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = withSeeds(simulation, 3, 3);
          SimMember old = cluster.member(0);
          SimMember lone = cluster.member(2);
          startApart(cluster, List.of(old, cluster.member(1)));
          reply(cluster, old, "SET a 1");
          startApart(cluster, List.of(lone));
          reply(cluster, lone, "DEL a");
          // these have a lower slot, so they are handed over first
          IntStream.range(0, 500).forEach(i -> reply(cluster, lone, "DEL {b}" + i));
          cluster.network.heal();
          simulation.runUntil(
              "all know the donor",
              LIMIT,
              () ->
                  cluster.members.stream()
                      .noneMatch(each -> each.node().state().donors().isEmpty()));
          assertThat(reply(cluster, old, "EXISTS a")).isEqualTo("0");
          cluster.heal();
          assertThat(reply(cluster, old, "EXISTS a")).isEqualTo("0");
        });
  }
}
