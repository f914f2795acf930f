package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.RingMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.cluster.placement.share.ShareSettings;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Rule 12 of {@code cluster/WRITES.md}: when the first read after a lease has moved needs a
 * write-back.
 */
final class CleanSlotSimulationTest {
  private static final Duration A_WHILE = Duration.ofSeconds(5);

  /** A key with a value, its first leaseholder, and another replica. */
  private static final class Scene {
    final SimCluster cluster;
    final SimMember first;
    final SimMember other;
    final String name;
    final Key key;

    Scene(Simulation simulation) {
      cluster = SimCluster.of(simulation, 3).fixedShares().formed();
      simulation.runFor(Duration.ofSeconds(1));
      first = cluster.member(0);
      other = cluster.member(1);
      name = cluster.keyOf(first, "k");
      key = new Key(0, SimCommand.bytes(name));
      assertThat(cluster.ask(first, Level.Named.ALL, List.of("SET " + name + " 1")).text())
          .isEqualTo("OK");
    }

    boolean readWritesBack() {
      cluster.simulation.runFor(A_WHILE);
      Entry before = other.applied(key);
      assertThat(cluster.ask(other, "GET " + name).text()).isEqualTo("1");
      cluster.simulation.runFor(Duration.ofMillis(100));
      return !SimCluster.same(before, other.applied(key));
    }
  }

  /** A plan that takes two keys in different slots from their leaseholder. */
  private static final class Move {
    private static final Duration PLAN_LIMIT = Duration.ofSeconds(60);

    final SimCluster cluster;
    final SimMember former;
    final SimMember other;
    final String failed;
    final String bystander;

    static Move ofWeight(Simulation simulation) {
      return new Move(
          simulation, node -> node.admin().reweigh(node.state().self(), 1, RingAdmin.Veto.NONE));
    }

    static Move ofDecommission(Simulation simulation) {
      return new Move(
          simulation, node -> node.admin().leave(node.state().self(), RingAdmin.Veto.NONE));
    }

    private Move(Simulation simulation, Consumer<Node> beginPlan) {
      cluster = SimCluster.of(simulation, 4).fixedShares().formed();
      simulation.runFor(Duration.ofSeconds(1));
      other = cluster.member(0);
      former = cluster.member(3);
      beginPlan.accept(former.node());
      failed = lostKey("failed");
      bystander = lostKey("bystander");
      for (String name : List.of(failed, bystander)) {
        assertThat(cluster.ask(former, Level.Named.ALL, List.of("SET " + name + " 1")).text())
            .isEqualTo("OK");
      }
    }

    private String lostKey(String name) {
      Ring target = Objects.requireNonNull(former.node().topology()).target();
      return IntStream.range(0, 100)
          .mapToObj(i -> cluster.keyOf(former, name + i + "-"))
          .filter(
              key -> !target.preferenceList(Slots.of(SimCommand.bytes(key))).contains(former.id()))
          .findFirst()
          .orElseThrow();
    }

    /** The write begins after its node has reported that it is ready for SWITCH. */
    void failWriteAndFinish() {
      Simulation simulation = cluster.simulation;
      simulation.runUntil("slots move", PLAN_LIMIT, () -> phase() == Plan.Phase.MOVE);
      cluster.network.drop((from, _, message) ->
          from == cluster.member(1).machine && message instanceof RingMessages.TopologyReply);
      simulation.runFor(A_WHILE); // the new replicas are filled
      assertThat(phase()).isEqualTo(Plan.Phase.MOVE);

      cluster.network.heal();
      cluster.network.drop((from, _, message) ->
          (from == former.machine
              && (message instanceof WriteMessages.Write
                  || message instanceof WriteMessages.Batch)));
      former
          .connect(Witness.NONE, Level.Named.QUORUM)
          .send(List.of("SET " + failed + " 2"), _ -> {});
      simulation.runUntil("the plan ends", PLAN_LIMIT, () -> phase() == null);
      simulation.runFor(Duration.ofSeconds(1));
      assertThat(former.node().hintsFor(other.id())).isPositive();
    }

    private Plan.@Nullable Phase phase() {
      Plan plan = Objects.requireNonNull(former.node().topology()).plan();
      return plan == null ? null : plan.phase();
    }

    boolean readWritesBack(String name) {
      long before = writeBacks();
      assertThat(cluster.ask(other, "GET " + name).text()).isEqualTo("1");
      return writeBacks() > before;
    }

    private long writeBacks() {
      return cluster.members.stream().mapToLong(member -> member.node().writeBacks()).sum();
    }

    void checkReadIsFinal(Duration pause) {
      failWriteAndFinish();
      cluster.simulation.runFor(pause);
      assertThat(cluster.ask(other, "GET " + failed).text()).isEqualTo("1");
      cluster.network.heal();
      cluster.network.breakConnectionsOf(
          former.machine); // so that it sends its hints again at once
      cluster.simulation.runFor(A_WHILE);
      assertThat(cluster.ask(other, "GET " + failed).text()).isEqualTo("1");
    }
  }

  @Test
  void gracefulRestartCausesNoWriteBack() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          Scene scene = new Scene(simulation);
          scene.first.shutDown();
          assertThat(scene.readWritesBack()).isFalse();
          scene.first.start();
          assertThat(scene.readWritesBack()).isFalse();
        });
  }

  @Test
  void writeBacksEndWhenACrashedNodeReturns() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          Scene scene = new Scene(simulation);
          scene.first.crash();
          assertThat(scene.readWritesBack()).isTrue();
          scene.first.start();
          assertThat(scene.readWritesBack()).isFalse();
        });
  }

  @Test
  void hintKeepsOnlyItsSlotUnclean() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          Move move = Move.ofWeight(simulation);
          move.failWriteAndFinish();

          assertThat(move.readWritesBack(move.bystander)).isFalse();
          assertThat(move.readWritesBack(move.failed)).isTrue();
        });
  }

  @Test
  void failedWriteOfAFormerReplicaDoesNotReturn() {
    Seeds.run(
        Seeds.count(2), simulation -> Move.ofWeight(simulation).checkReadIsFinal(Duration.ZERO));
  }

  @Test
  void failedWriteOfADecommissionedNodeDoesNotReturn() {
    Seeds.run(
        Seeds.count(2),
        simulation -> Move.ofDecommission(simulation).checkReadIsFinal(Duration.ZERO));
  }

  @Test
  void failedWriteOfANodeThatHasLeftDoesNotReturn() {
    Duration untilItHasLeft = A_WHILE.plusSeconds(20); // it stays for its hints
    Seeds.run(
        Seeds.count(2),
        simulation -> Move.ofDecommission(simulation).checkReadIsFinal(untilItHasLeft));
  }

  @Test
  void failedWriteOnOneReplicaKeepsItsSlotUnclean() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          Scene scene = new Scene(simulation);
          SimCluster cluster = scene.cluster;
          cluster.network.isolate(List.of(scene.first.machine));
          scene
              .first
              .connect(Witness.NONE, Level.Named.QUORUM)
              .send(List.of("SET " + scene.name + " 2"), _ -> {});
          simulation.runFor(Duration.ofMillis(50));
          scene.first.crash(); // before the write leaves a hint
          simulation.runFor(Duration.ofSeconds(12));
          cluster.network.heal();
          cluster.shares = new ShareSettings(600_000, 0);
          scene.first.start();

          assertThat(scene.readWritesBack()).isTrue();
          cluster.repair();
          assertThat(cluster.ask(scene.other, "GET " + scene.name).text()).isEqualTo("1");
        });
  }
}
