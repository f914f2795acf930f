package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node brings from outside does no harm to a cluster, and its keys are not lost. */
final class AdmissionSimulationTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int KEYS = 1500;

  private static SimCluster serving(Simulation simulation) {
    SimCluster cluster = SimCluster.of(simulation, 3).seeds(3).fixedShares().build();
    cluster.shareMetadata();
    FormedRings.formed(cluster).awaitTime();
    assertThat(reply(cluster, "SET session ada")).isEqualTo("OK");
    return cluster;
  }

  private static String reply(SimCluster cluster, String line) {
    return cluster.ask(cluster.member(0), line).text();
  }

  private static Map<String, String> manyKeys() {
    return IntStream.range(0, KEYS).boxed().collect(Collectors.toMap(i -> "k" + i, _ -> "1"));
  }

  /** Starts a single node with many keys, and returns when all nodes have met it. */
  private static SimMember startDonor(SimCluster cluster) {
    SimMember single = cluster.add();
    single.runAlone(manyKeys(), _ -> {});
    single.start();
    single.slowDisk(40);
    cluster.simulation.runUntil(
        "the nodes have met",
        LIMIT,
        () ->
            cluster.running().stream()
                .allMatch(node ->
                    node.node().ring() != null
                        && node.node().state().donors().contains(single.id())));
    return single;
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void leftoverDirectoryIsRefusedAndUntouched(boolean wasMember, boolean wins) {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = serving(simulation);
          Ring ring = cluster.member(0).node().ring();
          SimMember old = cluster.add();
          old.runAlone(
              Map.of("stale", "1"), metadata -> metadata.put(Namespace.USERS, "eve", "on"));
          FormedRings.leaveOver(old, wasMember, wins);
          byte[] oldRing = old.disk.ring.load();

          old.start();
          simulation.runFor(Duration.ofSeconds(8));

          for (SimMember member : cluster.members.subList(0, 3)) {
            assertThat(member.node().ring()).isEqualTo(ring);
            assertThat(member.node().members().members()).hasSize(3);
            assertThat(member.node().members().strangers())
                .extracting(Member::id)
                .containsExactly(old.id());
            assertThat(member.frontEnd().metadata.items(Namespace.USERS)).isEmpty();
          }
          assertThat(reply(cluster, "MGET session stale")).isEqualTo("ada, (nil)");
          assertThat(old.disk.ring.load()).isEqualTo(oldRing);
          assertThat(old.rows()).containsOnlyKeys(CommitScene.key("stale"));

          cluster.wipe(old).start();
          cluster.heal();
          assertThat(cluster.member(0).node().members().strangers()).isEmpty();
        });
  }

  @Test
  void newClusterIsBootstrappedBesideTheDirectoryOfADecommissionedNode() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 4).seeds(3).fixedShares().build();
          SimMember old = cluster.member(3);
          FormedRings.leaveOver(old, false, true);
          cluster.left.add(old);
          old.start();

          cluster.heal();

          assertThat(reply(cluster, "SET session ada")).isEqualTo("OK");
          assertThat(old.node().members().strangers()).hasSize(3);
        });
  }

  @Test
  void wipedSeedThatMeetsALeftoverDirectoryFirstJoinsTheServingCluster() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = serving(simulation);
          SimMember old = cluster.add();
          FormedRings.leaveOver(old, true, true);
          SimMember empty = cluster.wipe(cluster.member(2));
          cluster.network.isolate(List.of(old.machine, empty.machine));
          old.start();
          empty.start();
          simulation.runUntil("they have met", LIMIT, () -> empty.node().state().isLive(old.id()));
          simulation.runFor(Duration.ofSeconds(1));

          cluster.network.heal();

          simulation.runUntil("it has a ring", LIMIT, () -> empty.node().ring() != null);
          assertThat(empty.node().ring()).isEqualTo(cluster.member(0).node().ring());
        });
  }

  @Test
  void keysThatAreBeingHandedOverNeverLookAbsent() {
    Seeds.run(
        Seeds.count(1, 6),
        simulation -> {
          SimCluster cluster = serving(simulation);
          SimMember single = startDonor(cluster);

          assertThat(reply(cluster, "FLUSHALL"))
              .startsWith("CLUSTERDOWN a new node is still handing");
          assertThat(cluster.ask(single, "GET k0").text()).isEqualTo("1");
          assertThat(reply(cluster, "INCR k1")).isEqualTo("2");
          assertThat(reply(cluster, "DEL k2 k3 k4")).isEqualTo("3");
          assertThat(single.node().state().donors()).as("the handover is not over").isNotEmpty();
          single.crash();
          cluster.heal();

          assertThat(reply(cluster, "MGET k1 k2 k3 k4")).isEqualTo("2, (nil), (nil), (nil)");
          assertThat(reply(cluster, "EXISTS " + String.join(" ", manyKeys().keySet())))
              .isEqualTo("" + (KEYS - 3));
        });
  }

  private static void restart(SimCluster cluster, List<SimMember> nodes) {
    nodes.forEach(SimMember::crash);
    nodes.forEach(SimMember::start);
    cluster.simulation.runFor(Duration.ofSeconds(5));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lostDonorBlocksOnlyUnknownKeysUntilItIsForgotten(boolean restarts) {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = serving(simulation);
          List<SimMember> restarted = restarts ? cluster.present() : List.of();
          SimMember single = startDonor(cluster);
          assertThat(cluster.ask(single, "GET k0").text()).isEqualTo("1");
          single.vanish();
          restart(cluster, restarted);
          assertThat(reply(cluster, "GET session")).isEqualTo("ada");
          assertThat(reply(cluster, "GET unknown"))
              .startsWith("CLUSTERDOWN keys are still being handed over");
          cluster.forget(cluster.member(0), single);
          simulation.runFor(Duration.ofSeconds(2));
          restart(cluster, restarted);
          for (SimMember member : cluster.present()) {
            assertThat(cluster.ask(member, "GET unknown").text()).isEqualTo(Answer.NIL);
          }
        });
  }

  @Test
  void forgottenDonorThatReturnsRevivesNoKey() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = serving(simulation);
          SimMember single = startDonor(cluster);
          single.crash();
          cluster.forget(cluster.member(0), single);
          simulation.runFor(Duration.ofSeconds(2));
          String keys = String.join(" ", manyKeys().keySet());
          String left = reply(cluster, "EXISTS " + keys);
          assertThat(Integer.parseInt(left)).isLessThan(KEYS);
          restart(cluster, cluster.present());
          single.start();
          simulation.runFor(Duration.ofSeconds(5));
          assertThat(reply(cluster, "EXISTS " + keys)).isEqualTo(left);
          assertThat(single.node().members().self().hasLeft()).isTrue();
        });
  }

  @Test
  void nodeThatWasDownLearnsOfADonorThatIsDown() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = serving(simulation);
          SimMember late = cluster.member(2);
          late.crash();
          SimMember single = startDonor(cluster);
          assertThat(cluster.ask(single, "GET k0").text()).isEqualTo("1");
          single.crash();
          restart(cluster, cluster.running());
          late.start();
          simulation.runUntil("it serves", LIMIT, () -> late.node().state().isReady());
          assertThat(late.node().state().donors()).containsExactly(single.id());
        });
  }

  @Test
  void joiningNodeAddsUsersAndFunctionsAndOverridesNothing() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = serving(simulation);
          Metadata own = cluster.member(0).frontEnd().metadata;
          own.initialize(Namespace.USERS, "app", "of the cluster");
          own.put(Namespace.USERS, "deleted", null);
          own.put(Namespace.FUNCTIONS, "library", "of the cluster");
          SimMember tried = cluster.add();
          tried.machine.jumpWallClock(Duration.ofHours(2));
          tried.runAlone(
              Map.of(),
              metadata -> {
                metadata.put(Namespace.SETTINGS, "maxmemory", "1mb");
                metadata.put(Namespace.FUNCTIONS, Namespace.FLUSH_KEY, null);
                metadata.put(Namespace.FUNCTIONS, "new", "brought");
                List.of("app", "deleted", "new")
                    .forEach(user -> metadata.put(Namespace.USERS, user, "brought"));
              });
          tried.start();
          tried.frontEnd().metadata.append(Namespace.EVENTS, "started", null);

          cluster.heal();

          for (SimMember member : cluster.members) {
            Metadata metadata = member.frontEnd().metadata;
            assertThat(metadata.text(Namespace.SETTINGS, "maxmemory")).isEmpty();
            assertThat(
                    Stream.of("app", "deleted", "new")
                        .map(user -> metadata.text(Namespace.USERS, user)))
                .containsExactly("of the cluster", "", "brought");
            assertThat(
                    Stream.of("library", "new")
                        .map(name -> metadata.text(Namespace.FUNCTIONS, name)))
                .containsExactly("of the cluster", "brought");
            assertThat(member.hybridMillis() - member.timeMillis()).isLessThan(1000);
          }
        });
  }

  @Test
  void flushOfAnotherClusterRemovesNothingInARecovery() {
    Seeds.run(
        Seeds.count(1, 3),
        simulation -> {
          SimCluster cluster = serving(simulation);
          SimMember other = cluster.wipe(cluster.member(2));
          cluster.network.isolate(List.of(other.machine));
          cluster.needsSeedMajority = false;
          other.start();
          simulation.runUntil("it has a cluster of its own", LIMIT, other::isServing);
          assertThat(cluster.ask(other, "FLUSHALL").text()).isEqualTo("OK");
          other.crash();
          cluster.endFaults();
          cluster.merge(other, cluster.member(0));
          cluster.replace(cluster.member(0), cluster.member(2), other);
          cluster.heal();

          for (SimMember member : cluster.present()) {
            member.losePower();
            cluster.heal();
            assertThat(member.applied(CommitScene.key("session"))).isNotNull();
          }
        });
  }
}
