package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Leadership;
import dev.rondo.cluster.membership.gossip.LeaseClaim.Role;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.server.config.Config;
import dev.rondo.server.edge.sentinel.MemberCandidacy;
import dev.rondo.storage.key.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Where every node has every key, one holds all leases: {@code cluster/SHARES.md}, "The leader".
 */
final class LeaderSimulationTest {
  private static final List<Integer> SPREAD = List.of(0, 1, 2);

  private static void play(Consumer<SimCluster> scenario) {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 3).seeds(3).gathered(true).formed();
          simulation.runFor(Duration.ofSeconds(2));
          assertThat(holders(cluster)).hasSize(1);
          scenario.accept(cluster);
        });
  }

  /** The positions of the nodes that hold leases. */
  private static List<Integer> holders(SimCluster cluster) {
    return IntStream.range(0, cluster.members.size())
        .filter(i ->
            cluster.member(i).machine.isRunning() && cluster.member(i).node().leases().count() > 0)
        .boxed()
        .toList();
  }

  /** Lets time pass, and returns who has held the leases, each time that this has changed. */
  private static List<List<Integer>> holdersDuring(SimCluster cluster, int seconds) {
    List<List<Integer>> changes = new ArrayList<>(List.of(holders(cluster)));
    for (int i = 0; i < seconds; i++) {
      cluster.simulation.runFor(Duration.ofSeconds(1));
      List<Integer> now = holders(cluster);
      if (!now.isEmpty() && !now.equals(changes.getLast())) {
        changes.add(now);
      }
    }
    return changes;
  }

  private static SimMember leader(SimCluster cluster) {
    return cluster.member(holders(cluster).getFirst());
  }

  private static SimMember follower(SimCluster cluster) {
    return cluster.member((holders(cluster).getFirst() + 1) % 3);
  }

  @Test
  void leasesFollowTheClientsAndNoRequestFails() {
    play(cluster -> {
      SimMember busy = follower(cluster);
      busy.countedCommands = 300;
      Workload.start(
          cluster,
          List.of(
              new Workload(
                  List.of(SimCommand.Kind.GET_GROUP, SimCommand.Kind.SET_GROUP),
                  SimClient.keys("g", 6),
                  Duration.ofMillis(40))),
          Duration.ofSeconds(11));

      assertThat(holdersDuring(cluster, 12)).hasSize(2);

      assertThat(busy.node().leases().count()).isEqualTo(Slots.COUNT);
      assertThat(cluster.history.operations()).allMatch(Operation::isDone);
      cluster.history.checkIsLinearizable();
    });
  }

  @Test
  void leasesStayBehindALoadBalancerAndWhileSentinelHasClients() {
    play(cluster -> {
      cluster.members.forEach(member -> member.countedCommands = 110);
      follower(cluster).countedCommands = 200;
      assertThat(holdersDuring(cluster, 20)).hasSize(1);

      leader(cluster).countedCommands = 0;
      leader(cluster).hasSentinelClients = true;
      assertThat(holdersDuring(cluster, 20)).hasSize(1);
    });
  }

  @Test
  void leasesMoveNeitherForClientsNorForTrainingWhileANodeIsDown() {
    play(cluster -> {
      SimMember busy = follower(cluster);
      SimMember third = cluster.member((holders(cluster).getFirst() + 2) % 3);
      third.crash();
      busy.countedCommands = 4000;
      assertThat(holdersDuring(cluster, 40)).hasSize(1);

      third.start();
      busy.countedCommands = 300;
      assertThat(holdersDuring(cluster, 20)).hasSize(2);
      assertThat(busy.node().leases().count()).isEqualTo(Slots.COUNT);
    });
  }

  @Test
  void formerLeaderTakesNoLeaseBack() {
    play(cluster -> {
      SimMember former = leader(cluster);
      former.crash();
      assertThat(holdersDuring(cluster, 3).getLast()).hasSize(1);

      former.start();

      assertThat(holdersDuring(cluster, 15)).hasSize(1);
    });
  }

  @Test
  void onlyTheSuccessorRunsTheLeadersCodeAndOnlyOnce() {
    play(cluster -> {
      List<Integer> first = holders(cluster);
      SimMember successor = successor(cluster);
      cluster.members.forEach(member -> member.countedCommands = 8000);

      List<List<Integer>> changes = holdersDuring(cluster, 90);

      assertThat(changes).hasSize(3).startsWith(first).endsWith(first);
      assertThat(changes.get(1)).hasSize(2).contains(cluster.members.indexOf(successor));
      leader(cluster).crash();
      assertThat(holdersDuring(cluster, 3)).endsWith(List.of(cluster.members.indexOf(successor)));
    });
  }

  @Test
  void successorTakesItsSlotsSlowly() {
    play(cluster -> {
      SimMember successor = beginTraining(cluster);
      cluster.simulation.runFor(Duration.ofSeconds(3));
      int ofOneStep = successor.node().leases().count();
      assertThat(ofOneStep).isLessThanOrEqualTo(Slots.COUNT / LeaseShare.STEPS);

      cluster.simulation.runFor(Duration.ofSeconds(8));
      assertThat(successor.node().leases().count()).isBetween(2 * ofOneStep, 4 * ofOneStep);
    });
  }

  @Test
  void noTrainingBeginsWhileAMachineIsHalfBusy() {
    play(cluster -> {
      cluster.members.forEach(member -> member.countedCommands = 400);
      leader(cluster).cpu.foreignLoad = 0.6;

      assertThat(holdersDuring(cluster, 45)).hasSize(1);
    });
  }

  @Test
  void trainingEndsIfTheCalmNeverLastsForAStep() {
    play(cluster -> {
      SimMember leader = leader(cluster);
      SimMember successor = beginTraining(cluster);

      for (int second = 0; second < 35; second++) {
        leader.cpu.foreignLoad = second % 3 == 0 ? 0.6 : 0;
        cluster.simulation.runFor(Duration.ofSeconds(1));
      }

      assertThat(successor.node().leases().count()).isZero();
    });
  }

  @Test
  void trainingEndsIfANodeStaysAway() {
    play(cluster -> {
      List<Integer> first = holders(cluster);
      SimMember leader = leader(cluster);
      SimMember successor = beginTraining(cluster);

      cluster.members.stream()
          .filter(member -> member != leader && member != successor)
          .forEach(SimMember::crash);

      assertThat(holdersDuring(cluster, 20).getLast()).hasSize(2);
      assertThat(holdersDuring(cluster, 15)).endsWith(first);
    });
  }

  @Test
  void successorThatHasSeenOnlyAnImportAlsoRunsReads() {
    play(cluster -> {
      List<Integer> first = holders(cluster);
      cluster.members.forEach(member -> member.countedCommands = 80_000);
      assertThat(holdersDuring(cluster, 50)).hasSize(3).endsWith(first);

      cluster.members.forEach(member -> member.onlyReads = true);
      assertThat(holdersDuring(cluster, 80)).hasSize(3).endsWith(first);
    });
  }

  private static SimMember successor(SimCluster cluster) {
    List<NodeId> all = cluster.members.stream().map(SimMember::id).toList();
    NodeId id = Leadership.of(leader(cluster).node().members(), all).successor();
    return cluster.members.stream().filter(each -> each.id().equals(id)).findAny().orElseThrow();
  }

  private static SimMember beginTraining(SimCluster cluster) {
    SimMember successor = successor(cluster);
    cluster.members.forEach(member -> member.countedCommands = 400);
    cluster.simulation.runUntil(
        "the training", Duration.ofSeconds(40), () -> successor.node().leases().count() > 0);
    return successor;
  }

  @Test
  void leasesSpreadWhileClusterClientsUseTheDirectPort() {
    play(cluster -> {
      List<Integer> first = holders(cluster);
      cluster.members.forEach(member -> member.countedCommands = 100);
      cluster.members.forEach(member -> member.hasClusterClients = true);
      assertThat(holdersDuring(cluster, 3)).endsWith(SPREAD);

      cluster.members.forEach(member -> member.hasClusterClients = false);
      assertThat(holdersDuring(cluster, 35)).endsWith(first);
    });
  }

  @Test
  void flushInATransactionGathersTheLeases() {
    play(cluster -> {
      cluster.members.forEach(member -> member.hasClusterClients = true);
      for (SimMember at : cluster.members) {
        assertThat(holdersDuring(cluster, 12)).endsWith(SPREAD);
        cluster.ask(at, "MSET a 1 b 1 c 1");

        Answer flushed =
            cluster.ask(at, cluster.level, List.of("MULTI", "FLUSHDB", "SET b 2", "EXEC"));

        assertThat(flushed.text()).isEqualTo("OK, OK");
        assertThat(cluster.ask(at, "MGET a b c").text()).isEqualTo("(nil), 2, (nil)");
      }
    });
  }

  @Test
  void flushInATransactionIsRefusedWhereNoNodeHasEveryKey() {
    Seeds.run(
        Seeds.count(1, 1),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 5).seeds(3).formed();
          SimMember at = cluster.member(0);
          cluster.ask(at, "SET a 1");

          List<String> flush = List.of("MULTI", "FLUSHDB", "SET b 2", "EXEC");

          assertThatThrownBy(() -> cluster.ask(at, cluster.level, flush))
              .hasMessageContaining("needs a cluster in which every node has every key");
          assertThat(cluster.ask(at, "GET a").text()).isEqualTo("1");
        });
  }

  @Test
  void leasesSpreadUnderOverloadAndComeToRest() {
    play(cluster -> {
      List<Integer> first = holders(cluster);
      AtomicInteger answered = overload(cluster, Duration.ofSeconds(50));
      cluster.simulation.runFor(Duration.ofSeconds(4));
      int ofLeader = answered.getAndSet(0) / 4;

      assertThat(holdersDuring(cluster, 5)).endsWith(SPREAD);
      answered.set(0);
      assertThat(holdersDuring(cluster, 40)).hasSize(1);

      assertThat(answered.get() / 40).isGreaterThan(3 * ofLeader / 2);
      assertThat(follower(cluster).node().members().live())
          .anyMatch(each -> each.claim().role() == Role.RELIEVING);
      assertThat(holdersDuring(cluster, 40)).endsWith(first);
    });
  }

  @Test
  void congestedLeaderIsRelieved() {
    play(cluster -> {
      cluster.members.forEach(member -> member.countedCommands = 100);
      leader(cluster).slowDisk(15);

      assertThat(holdersDuring(cluster, 12)).endsWith(SPREAD);
    });
  }

  @Test
  void sentinelDoesNotFollowItsOwnSuspicion() {
    play(cluster -> {
      NodeId leader = leader(cluster).id();
      Node lonely = follower(cluster).node();
      var sentinel = new MemberCandidacy(lonely, () -> true, Config.defaults(), false, () -> {});

      cluster.members.stream()
          .filter(each -> !each.id().equals(lonely.state().self()))
          .forEach(SimMember::pause);
      while (lonely.members().isLive(leader)) {
        cluster.simulation.runFor(Duration.ofMillis(5));
      }

      assertThat(lonely.members().status(leader)).isEqualTo(MembershipView.Status.SUSPECT);
      assertThat(sentinel.masters().masterFor("client").id()).isEqualTo(leader);
    });
  }

  @Test
  void overloadedLeaderKeepsItsLeasesIfNoOtherNodeHasCpuTime() {
    play(cluster -> {
      cluster.members.forEach(member -> member.cpu.foreignLoad = 0.9);
      var _ = overload(cluster, Duration.ofSeconds(20));

      assertThat(holdersDuring(cluster, 20)).hasSize(1);
    });
  }

  /** Starts clients that write as fast as they can, and returns the count of their replies. */
  private static AtomicInteger overload(SimCluster cluster, Duration duration) {
    cluster.members.forEach(member -> member.cpu.commandNanos = 20_000_000);
    AtomicInteger answered = new AtomicInteger();
    for (int i = 0; i < 9; i++) {
      SimMember at = cluster.member(i % 3);
      SimClient client = new SimClient(cluster, at::equals);
      client.repeat(
          Duration.ofNanos(1),
          duration,
          next -> {
            String key = "k" + client.random().nextInt(1000);
            boolean isHere =
                at.id().equals(at.node().state().writeCoordinator(CommitScene.key(key).slot()));
            at.cpu.run(
                isHere,
                () ->
                    SimClient.send(
                        cluster,
                        at,
                        cluster.level,
                        "SET " + key + " v",
                        reply -> {
                          assertThat(reply.isDone()).as("%s", reply).isTrue();
                          answered.incrementAndGet();
                          next.run();
                        }));
          });
    }
    return answered;
  }

  @Test
  void spareNodeOfAnOldRingJoinsOnlyOnCommand() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster =
              FormedRings.together(SimCluster.of(simulation, 3).gathered(true).build());
          SimMember spare = cluster.add();
          spare.start();
          simulation.runFor(Duration.ofSeconds(20));
          assertThat(spare.isServing()).isFalse();
          assertThat(holders(cluster)).hasSize(1);

          cluster.member(1).node().admin().admitSpares();

          cluster.awaitService(Duration.ofMinutes(1));
          assertThat(spare.isServing()).isTrue();
        });
  }
}
