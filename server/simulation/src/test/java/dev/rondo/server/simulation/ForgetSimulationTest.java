package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.network.transport.LeaseMessages;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RingMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.cluster.ring.Plan.Phase;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Lost nodes are forgotten: a plan fills the new replicas before they count. No write that a
 * survivor has is lost, also without a majority and during other plans.
 */
final class ForgetSimulationTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int SESSIONS = 8;

  private static void withNodes(int size, Consumer<SimCluster> test) {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> test.accept(SimCluster.of(simulation, size).fixedShares().formed()));
  }

  /** Stores sessions of which all these nodes are replicas. */
  private static List<String> sessionsOf(SimCluster cluster, SimMember... replicas) {
    Ring ring = Objects.requireNonNull(replicas[0].node().ring());
    List<NodeId> ids = Stream.of(replicas).map(SimMember::id).toList();
    List<String> names =
        IntStream.range(0, 10_000)
            .mapToObj(i -> "s" + i)
            .filter(name -> ring.preferenceList(key(name).slot()).containsAll(ids))
            .limit(SESSIONS)
            .toList();
    assertThat(names).hasSize(SESSIONS);
    names.forEach(name -> cluster.ask(cluster.member(0), "HSET " + name + " user ada"));
    cluster.simulation.runFor(Duration.ofSeconds(1));
    return names;
  }

  private static Key key(String name) {
    return CommitScene.key(name);
  }

  private static void assertWhole(SimCluster cluster, List<String> sessions) {
    cluster.awaitService(LIMIT);
    for (String name : sessions) {
      assertThat(cluster.copies(key(name))).as(name).doesNotContainNull();
      assertThat(cluster.ask(cluster.member(0), "HGET " + name + " user").text()).isEqualTo("ada");
    }
  }

  private static void await(SimCluster cluster, SimMember at, Predicate<Topology> condition) {
    for (int millis = 0; !condition.test(at.node().topology()); millis++) {
      assertThat(millis).isLessThan((int) LIMIT.toMillis());
      cluster.simulation.runFor(Duration.ofMillis(1));
    }
  }

  private static Predicate<Topology> isIn(Phase phase) {
    return topology ->
        topology != null && topology.plan() != null && topology.plan().phase() == phase;
  }

  /** Slots with one surviving replica get two empty ones. */
  @Test
  void emptyReplicasFormNoMajority() {
    withNodes(
        5,
        cluster -> {
          List<SimMember> lost = cluster.members.subList(3, 5);
          List<String> sessions = sessionsOf(cluster, lost.get(0), lost.get(1));
          lost.forEach(cluster::lose);
          cluster.simulation.runFor(Duration.ofSeconds(6));

          // at two nodes at once, so one of the two plans loses
          cluster.forget(cluster.member(1), lost.get(0));
          cluster.forget(cluster.member(2), lost.get(1));
          List<Answer> reads = new ArrayList<>();
          for (int round = 0; round < 40; round++) {
            for (String name : sessions) {
              SimMember at = cluster.member(round % 3);
              at.connect(Witness.NONE, Level.Named.QUORUM)
                  .send(List.of("HSET " + name + " seen 1", "HGET " + name + " user"), reads::add);
            }
            cluster.simulation.runFor(Duration.ofMillis(150));
          }

          assertWhole(cluster, sessions);
          assertThat(reads).filteredOn(Answer::isDone).extracting(Answer::text).containsOnly("ada");
        });
  }

  /** A survivor can lose slots, too. Their rows would miss all later deletions. */
  @Test
  void survivorsDropTheSlotsThatTheyLose() {
    withNodes(
        6,
        cluster -> {
          SimMember first = cluster.member(0);
          SimMember lost = cluster.member(3);
          cluster.lose(lost);
          cluster.forget(first, lost);
          Topology plan = first.node().topology();
          List<String> names =
              SimClient.keys("s", 10_000).stream()
                  .filter(name ->
                      cluster.present().stream().anyMatch(each -> loses(plan, each, key(name))))
                  .limit(SESSIONS)
                  .toList();
          assertThat(names).isNotEmpty();
          names.forEach(name -> cluster.ask(first, "HSET " + name + " user ada"));

          assertWhole(cluster, names);
          cluster.simulation.runFor(Duration.ofSeconds(4));

          for (SimMember member : cluster.present()) {
            assertThat(member.rows().keySet()).noneMatch(key -> loses(plan, member, key));
          }
        });
  }

  private static boolean loses(Topology plan, SimMember member, Key key) {
    return plan.origin().preferenceList(key.slot()).contains(member.id())
        && !plan.target().preferenceList(key.slot()).contains(member.id());
  }

  @Test
  void newReplicaGetsTheTransactionRecords() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 4, 3);
          String x = s.keyOf(s.a);
          String y = s.keyOf(s.b);
          var _ = s.untilCommitted(s.a, "MSET %s 1 %s 1".formatted(x, y));
          s.cluster.lose(s.a);

          s.cluster.forget(s.b, s.a);
          s.cluster.awaitService(LIMIT);

          assertThat(s.tables())
              .isNotEmpty()
              .allSatisfy(table -> assertThat(s.cluster.copies(table)).doesNotContainNull());
          assertThat(s.reply(s.c, "MGET %s %s", x, y)).isEqualTo("1, 1");
        });
  }

  /** The ring shrinks to N nodes or fewer, so no node gets a new slot. */
  @Test
  void survivorsGetTheWritesThatOnlyOneOfThemHas() {
    withNodes(
        3,
        cluster -> {
          SimMember lost = cluster.member(2);
          SimMember lagging = cluster.member(1);
          String name = cluster.keyOf(lost, "k");
          cluster.awaitTime();
          cluster.network.drop(
              (from, to, _) -> from.equals(lost.machine) && to.equals(lagging.machine));
          assertThat(cluster.ask(lost, "HSET " + name + " user ada").text()).isEqualTo("1");
          cluster.lose(lost);

          cluster.forget(lagging, lost);

          assertWhole(cluster, List.of(name));
        });
  }

  @Test
  void planWaitsForAnotherNodeThatIsDownUntilThatIsReplaced() {
    withNodes(
        4,
        cluster -> {
          SimMember first = cluster.member(0);
          List<String> sessions = sessionsOf(cluster, cluster.member(2), cluster.member(3));
          cluster.lose(cluster.member(2));
          cluster.lose(cluster.member(3));

          cluster.forget(first, cluster.member(2));
          SimMember fresh = cluster.add();
          fresh.start();
          cluster.simulation.runFor(Duration.ofSeconds(5));
          assertThat(first.node().topology()).matches(isIn(Phase.PREPARE));
          assertThatThrownBy(first.node().admin()::cancelPlan)
              .isInstanceOf(PlanRefusedException.class);
          cluster.replace(first, cluster.member(3), fresh);

          assertWhole(cluster, sessions);
        });
  }

  @Test
  void joinContinuesAfterALossInAnyPhase() {
    for (Phase phase : Phase.values()) {
      withNodes(
          3,
          cluster -> {
            SimMember first = cluster.member(0);
            List<SimMember> lost = List.of(cluster.member(1), cluster.member(2));
            List<String> sessions = sessionsOf(cluster, first);
            cluster.add().start();
            await(cluster, first, isIn(phase));
            lost.forEach(cluster::lose);

            lost.forEach(member -> cluster.forget(first, member));

            assertWhole(cluster, sessions);
          });
    }
  }

  @Test
  void forgottenNodeThatReturnsDuringThePlanTakesNoPart() {
    withNodes(
        4,
        cluster -> {
          SimMember first = cluster.member(0);
          SimMember lost = cluster.member(3);
          List<String> sessions = sessionsOf(cluster, lost);
          String name = cluster.keyOf(lost, "k");
          lost.vanish();
          cluster.network.drop((_, _, message) -> message instanceof RingMessages.FetchRows);
          cluster.forget(first, lost);
          await(cluster, first, isIn(Phase.MOVE));

          lost.start();
          cluster.simulation.runFor(Duration.ofSeconds(6));
          assertThat(lost.node().members().self().state()).isEqualTo(MemberState.CATCHING_UP);
          assertThat(lost.node().leases().count()).isZero();
          assertThat(cluster.ask(first, "SET " + name + " v").text()).isEqualTo("OK");
          assertGetsNoLease(lost, first);
          cluster.network.heal();
          assertWhole(cluster, sessions);
          assertGetsNoLease(lost, first);

          for (int starts = 0; starts < 2; starts++) {
            cluster.simulation.runUntil("it has left", LIMIT, () -> hasLeft(lost));
            assertThat(lost.applied(key(sessions.getFirst()))).isNotNull();
            lost.crash();
            lost.start();
          }
        });
  }

  /** As if it had not received the plan. */
  private static void assertGetsNoLease(SimMember lost, SimMember replica) {
    List<Message.Reply> replies = new ArrayList<>();
    Message request = new LeaseMessages.LeaseRequest(7, 1, 1, 0, new byte[] {0, 1}, new byte[0]);
    replica.node().inbox().receive(lost.id(), request, replies::add);
    assertThat(replies).containsExactly(new WriteMessages.WriteReply(7, Message.Status.NOT_READY));
  }

  private static boolean hasLeft(SimMember member) {
    return member.node().members().self().hasLeft();
  }
}
