package dev.rondo.server.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.RepairMessages;
import dev.rondo.cluster.network.transport.RingMessages;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.cluster.ring.Plan.Phase;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.Effort;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Slots that move while clients go on: nodes that join, leave, are replaced and weighed anew. No
 * write is lost, also with crashes and cancellations.
 */
final class MovementSimulationTest {
  private static final Duration MOVED_WITHIN = Duration.ofSeconds(60);

  private static final Workload INCREMENTS =
      new Workload(List.of(Kind.INCR), SimClient.keys("n", 30), SimClient.thinking(25));
  private static final Workload READS =
      new Workload(List.of(Kind.GET), SimClient.keys("n", 30), SimClient.thinking(25));

  private SimCluster formed(SimCluster cluster) {
    return FormedRings.formed(cluster);
  }

  static List<Workload> counting() {
    Workload counts =
        new Workload(List.of(Kind.INCR), SimClient.keys("n", 60), SimClient.thinking(8));
    Workload locks =
        new Workload(List.of(Kind.SET_NX), SimClient.keys("lock", 400), SimClient.thinking(8));
    Workload reads =
        new Workload(List.of(Kind.GET), SimClient.keys("n", 60), SimClient.thinking(8));
    return List.of(counts, counts, counts, locks, reads, reads);
  }

  /**
   * While nothing fails, no client notices that slots move: all is exact, and no answer is missing.
   */
  @Test
  void countsAreExactWhileNodesJoinAndLeave() {
    Seeds.run(
        Seeds.count(3),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster =
              formed(
                  SimCluster.of(simulation, 3 + random.nextInt(2))
                      .sloppy(random.nextBoolean())
                      .slowPercent(random.nextInt(20))
                      .fixedShares()
                      .build());
          Workload.start(cluster, counting(), Duration.ofSeconds(Effort.of(10, 16)));
          simulation.runFor(Duration.ofMillis(random.nextInt(2000)));
          for (int i = random.nextInt(2); i < 2; i++) {
            cluster.add().start();
          }
          cluster.awaitService(MOVED_WITHIN);
          simulation.runFor(Duration.ofMillis(random.nextInt(1000)));
          leave(cluster, cluster.member(random.nextInt(cluster.members.size())), random);
          simulation.runFor(Duration.ofSeconds(Effort.of(5, 16)));
          cluster.history.checkAllAnswered();
          checkExact(cluster);
          cluster.history.checkNoReaderGoesBack();
          cluster.history.checkNothingIsLost(cluster);
          cluster.awaitHintsDelivered(Duration.ofSeconds(20));
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  /** A new replica that already knows of the cancellation refuses the writes of the plan. */
  @Test
  void cancelledPlanFailsNoWrite() {
    Seeds.run(
        Seeds.count(3),
        simulation -> {
          SimCluster cluster = formed(SimCluster.of(simulation, 3).fixedShares().build());
          SimMember joining = cluster.add();
          joining.start();
          simulation.runUntil(
              "slots move", MOVED_WITHIN, () -> isIn(Phase.MOVE, cluster.member(0)));
          List<Answer> answers = new ArrayList<>();
          joining.node().admin().cancelPlan();
          for (int i = 0; i < 20; i++) {
            cluster
                .member(0)
                .connect(Witness.NONE, Level.Named.ALL)
                .send(List.of("INCR n" + i), answers::add);
          }
          simulation.runUntil("all end", Duration.ofSeconds(5), () -> answers.size() == 20);
          assertThat(answers).extracting(Answer::text).containsOnly("1");
        });
  }

  /**
   * A new replica confirms a write, and then clears the slot. The node that gives the slot away
   * gets the write after it has sent its rows, and the third replica misses it.
   */
  @Test
  void writeSurvivesThatArrivesAfterItsSlotWasFetched() {
    Seeds.run(
        Seeds.count(3),
        simulation -> {
          SimCluster cluster = formed(SimCluster.of(simulation, 4).fixedShares().build());
          SimMember holder = cluster.member(0);
          SimMember staying = cluster.member(1);
          SimMember leaving = cluster.member(2);
          String key = firstKeyOf(holder, staying, leaving);
          simulation.runFor(Duration.ofMillis(2000 + simulation.newRandom().nextInt(250)));
          holder.node().admin().leave(leaving.id(), RingAdmin.Veto.NONE);
          cluster.left.add(leaving);
          simulation.runUntil(
              "all prepare",
              MOVED_WITHIN,
              () -> cluster.members.stream().allMatch(member -> isIn(Phase.PREPARE, member)));
          Duration late = Duration.ofMillis(1500);
          cluster.network.setQuality(
              holder.machine, leaving.machine, new LinkQuality(late, late, 0, 0));
          cluster.network.cutOneWay(holder.machine, staying.machine);
          List<Answer> answers = new ArrayList<>();
          holder
              .connect(Witness.NONE, Level.Named.QUORUM)
              .send(List.of("SET " + key + " v"), answers::add);
          simulation.runFor(Duration.ofMillis(3));
          cluster.network.setQuality(holder.machine, leaving.machine, LinkQuality.PERFECT);
          cluster.network.heal();
          cluster.awaitService(MOVED_WITHIN);
          assertThat(answers).extracting(Answer::text).containsExactly("OK");
          assertThat(cluster.copies(new Key(0, SimCommand.bytes(key)))).doesNotContainNull();

          holder.crash();

          assertThat(cluster.ask(staying, "GET " + key).text()).isEqualTo("v");
        });
  }

  /** A key with these replicas, in a slot that is fetched early. */
  private static String firstKeyOf(SimMember... replicas) {
    Ring ring = Objects.requireNonNull(replicas[0].node().ring());
    List<NodeId> ids = Stream.of(replicas).map(SimMember::id).toList();
    return IntStream.range(0, 1000)
        .mapToObj(i -> "k" + i)
        .filter(key -> ring.preferenceList(slotOf(key)).equals(ids))
        .min(Comparator.comparingInt(MovementSimulationTest::slotOf))
        .orElseThrow();
  }

  private static int slotOf(String key) {
    return Slots.of(SimCommand.bytes(key));
  }

  private static boolean isIn(Phase phase, SimMember member) {
    Topology topology = member.node().topology();
    return topology != null && topology.plan() != null && topology.plan().phase() == phase;
  }

  private static void leave(SimCluster cluster, SimMember leaving, RandomGenerator random) {
    SimMember teller = cluster.present().get(random.nextInt(cluster.present().size()));
    teller.node().admin().leave(leaving.id(), RingAdmin.Veto.NONE);
    cluster.left.add(leaving);
    cluster.awaitService(MOVED_WITHIN);
    cluster.simulation.runUntil(
        "who left knows it",
        Duration.ofSeconds(10),
        () -> leaving.node().members().self().hasLeft());
    leaving.crash();
  }

  static void checkExact(SimCluster cluster) {
    for (Key key : cluster.history.keys()) {
      Set<String> answers = new HashSet<>();
      int done = 0;
      int won = 0;
      for (Operation operation : cluster.history.of(key)) {
        if (operation.command.kind() != Kind.GET && operation.outcome() != Answer.Outcome.REFUSED) {
          assertThat(operation.isDone()).as("%s", operation).isTrue();
          done++;
          answers.add(operation.reply());
          won += operation.reply().equals("OK") ? 1 : 0;
        }
      }
      if (SimCommand.text(key.bytes()).startsWith("lock")) {
        assertThat(won).as("winners of %s", key).isEqualTo(1);
      } else if (done > 0) {
        Entry copy = cluster.copies(key).getFirst();
        assertThat(answers).as("answers of %s", key).hasSize(done);
        assertThat(copy).isNotNull();
        assertThat(SimCommand.text(copy.stringValue())).isEqualTo(Integer.toString(done));
      }
    }
  }

  private static List<Workload> mixed() {
    Workload writing =
        new Workload(
            List.of(Kind.GET, Kind.SET, Kind.SET, Kind.DEL, Kind.SET_NX),
            SimClient.keys("mixed", 40),
            SimClient.thinking(30));
    Workload reading =
        new Workload(List.of(Kind.GET), SimClient.keys("mixed", 40), SimClient.thinking(40));
    Workload counting =
        new Workload(List.of(Kind.GET, Kind.INCR), SimClient.keys("n", 10), SimClient.thinking(30));
    return List.of(writing, writing, writing, counting, reading);
  }

  /** Whatever ends, stands still or is cut off while slots move, nothing acknowledged is lost. */
  @Test
  void writesSurviveCrashesWhileSlotsMove() {
    Seeds.run(
        Seeds.count(6),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster =
              formed(
                  SimCluster.of(simulation, 3 + random.nextInt(2))
                      .sloppy(random.nextBoolean())
                      .slowPercent(random.nextInt(30))
                      .fixedShares()
                      .build());
          Duration storm = Duration.ofSeconds(20);
          Workload.start(cluster, mixed(), storm);
          simulation.runFor(Duration.ofMillis(random.nextInt(1000)));
          Faults.start(cluster, Faults.THAT_KEEP_DISKS, storm.minusSeconds(2));
          for (int i = 0; i < 6; i++) {
            change(cluster, random);
            simulation.runFor(Duration.ofMillis(500 + random.nextInt(3500)));
          }
          cluster.runOut(storm);
          cluster.healAndFinishPlans();
          cluster.history.checkAllAnswered();
          cluster.history.checkNothingIsLost(cluster);
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  /** Begins, or cancels, some change of the ring, if that can be done at this moment. */
  static void change(SimCluster cluster, RandomGenerator random) {
    List<SimMember> running =
        cluster.running().stream().filter(member -> !cluster.left.contains(member)).toList();
    if (running.isEmpty()) {
      return;
    }
    SimMember teller = running.get(random.nextInt(running.size()));
    SimMember other = cluster.present().get(random.nextInt(cluster.present().size()));
    try {
      switch (random.nextInt(5)) {
        case 0, 1 -> {
          if (cluster.present().size() < 6) {
            cluster.add().start();
          }
        }
        case 2 -> teller.node().admin().leave(other.id(), RingAdmin.Veto.NONE);
        case 3 ->
            teller
                .node()
                .admin()
                .reweigh(other.id(), 50 + random.nextInt(100), RingAdmin.Veto.NONE);
        default -> teller.node().admin().cancelPlan();
      }
    } catch (PlanRefusedException refused) {
      cluster.simulation.trace("refused: " + refused.getMessage(), 0);
    }
  }

  /**
   * A node that is unreachable during SWITCH delays writes only briefly, and does no harm when it
   * returns with the old ring.
   */
  @Test
  void slotsSwitchWithoutUnreachableNode() {
    Seeds.run(
        Seeds.count(6),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster =
              formed(
                  SimCluster.of(simulation, 4 + random.nextInt(2))
                      .slowPercent(random.nextInt(20))
                      .fixedShares()
                      .build());
          Workload.start(cluster, List.of(INCREMENTS, READS), Duration.ofSeconds(20));
          cluster.add().start();
          for (int i = 0; i < MOVED_WITHIN.toMillis() && !isSwitching(cluster.running()); i++) {
            simulation.runFor(Duration.ofMillis(1));
          }
          assertThat(isSwitching(cluster.running())).isTrue();
          List<SimMember> others = new ArrayList<>(cluster.members);
          SimMember away = others.remove(random.nextInt(others.size()));
          int how = random.nextInt(3);
          switch (how) {
            case 0 -> away.vanish();
            case 1 -> away.pause();
            default -> cluster.network.isolate(List.of(away.machine));
          }
          simulation.runUntil(
              "slots have changed hands, or do so later",
              Duration.ofSeconds(5),
              () -> !isSwitching(others));
          simulation.runFor(Duration.ofMillis(random.nextInt(20_000)));
          switch (how) {
            case 0 -> away.start();
            case 1 -> away.resume();
            default -> cluster.network.heal();
          }
          cluster.runOut(Duration.ofSeconds(20));
          cluster.heal();
          cluster.history.checkAllAnswered();
          cluster.history.checkNoWriterWorksOnLess();
          cluster.history.checkNoReaderGoesBack();
          cluster.history.checkNothingIsLost(cluster);
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  private static boolean isSwitching(List<SimMember> members) {
    return members.stream()
        .map(member -> member.node().topology())
        .anyMatch(topology -> topology != null && topology.isSwitching());
  }

  /** Writes to the moving slots wait meanwhile. */
  @Test
  void noNodeStaysInSwitchUntilGossipEndsIt() {
    Seeds.run(
        Seeds.count(3),
        simulation -> {
          SimCluster cluster = formed(SimCluster.of(simulation, 3).seeds(2).fixedShares().build());
          cluster.add().start();
          int switchingMillis = 0;
          for (int step = 0; step < 1000; step++) {
            simulation.runFor(Duration.ofMillis(10));
            switchingMillis +=
                cluster.running().stream().anyMatch(each -> each.node().state().isSwitching())
                    ? 10
                    : 0;
          }
          assertThat(cluster.member(0).node().ring().nodes()).hasSize(4);
          assertThat(switchingMillis).isLessThan(150);
        });
  }

  /** Sessions come in the order of the body log, and short rows afterwards. */
  @Test
  void newNodeGetsAllRowsBesideTheBodyLog() {
    Seeds.run(
        Seeds.count(3),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster = formed(SimCluster.of(simulation, 3).seeds(2).fixedShares().build());
          List<String> names = IntStream.range(0, 60).mapToObj(i -> "session" + i).toList();
          for (String name : names) {
            cluster.ask(
                cluster.member(0),
                "SET " + name + " " + "v".repeat(random.nextInt(4) == 0 ? 5 : 2000));
          }
          AtomicInteger bodyBytes = new AtomicInteger();
          cluster.network.addTap((_, _, _, message) -> {
            if (message instanceof RingMessages.FetchBodiesReply chunk
                && bodyBytes.getAndAdd(chunk.rows().length) == 0) {
              Workload.start(cluster, mixed(), Duration.ofSeconds(2));
            }
          });
          SimMember fresh = cluster.add();
          fresh.start();
          simulation.runFor(Duration.ofMillis(random.nextInt(3000)));
          SimMember killed = cluster.member(random.nextInt(4));
          killed.crash();
          killed.start();
          cluster.awaitService(MOVED_WITHIN);
          simulation.runFor(Duration.ofSeconds(5));

          assertThat(bodyBytes.get()).isGreaterThan(10 * 2000);
          for (String name : names) {
            assertThat(cluster.copies(new Key(0, name.getBytes(UTF_8))))
                .as(name)
                .hasSize(3)
                .doesNotContainNull();
          }
          cluster.heal();
          cluster.history.checkNothingIsLost(cluster);
        });
  }

  /** Each row crosses the network once, and in a chunk: single reads would slow a large join. */
  @Test
  void idleJoinCopiesRowsOnlyInChunks() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = formed(SimCluster.of(simulation, 1).fixedShares().build());
          for (int i = 0; i < 60; i++) {
            cluster.ask(cluster.member(0), "SET s" + i + " " + "v".repeat(i % 4 == 0 ? 5 : 2000));
          }
          simulation.runFor(Duration.ofSeconds(3));
          Set<Class<?>> sent = new HashSet<>();
          cluster.network.addTap((_, _, _, message) -> sent.add(message.getClass()));

          SimMember fresh = cluster.add();
          fresh.start();
          cluster.awaitService(MOVED_WITHIN);

          assertThat(fresh.node().moveProgress().rowsTaken()).isEqualTo(60);
          assertThat(sent)
              .contains(RingMessages.FetchUnloggedRows.class)
              .doesNotContain(RepairMessages.Versions.class);
        });
  }

  /** No hint exists for the third replica, so only anti-entropy or a read brings it the write. */
  @Test
  void lastWriteOfALostCoordinatorHasAMajorityAfterItsReplacement() {
    Seeds.run(
        Seeds.count(2, 4),
        simulation -> {
          SimCluster cluster = formed(SimCluster.of(simulation, 3).fixedShares().build());
          SimMember lost = cluster.member(2);
          SimMember lagging =
              cluster.member(simulation.schedule().variant("lagging node", List.of(0, 1)));
          String name = cluster.keyOf(lost, "k");
          Key key = new Key(0, SimCommand.bytes(name));
          cluster.awaitTime();
          cluster.network.drop(
              (from, to, _) -> from.equals(lost.machine) && to.equals(lagging.machine));
          assertThat(cluster.ask(lost, "SET " + name + " v").text()).isEqualTo("OK");
          cluster.lose(lost);
          SimMember fresh = cluster.add();
          fresh.start();
          cluster.replace(lagging, lost, fresh);
          cluster.heal();

          assertThat(cluster.copies(key)).filteredOn(Objects::nonNull).hasSizeGreaterThan(1);
          cluster.repair();
          assertThat(cluster.copies(key)).doesNotContainNull();
          assertThat(cluster.ask(lagging, "GET " + name).text()).isEqualTo("v");
        });
  }

  /** A node's disk burns; a new one takes its place while clients go on. */
  @Test
  void replacementNodeGetsAllRows() {
    Seeds.run(
        Seeds.count(3),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster =
              formed(
                  SimCluster.of(simulation, 3 + random.nextInt(3))
                      .seeds(2)
                      .slowPercent(random.nextInt(30))
                      .fixedShares()
                      .build());
          Workload.start(cluster, mixed(), Duration.ofSeconds(12));
          simulation.runFor(Duration.ofSeconds(2));
          SimMember lost = cluster.member(random.nextInt(cluster.members.size()));
          cluster.lose(lost);
          SimMember fresh = cluster.add();
          fresh.start();
          simulation.runFor(Duration.ofSeconds(5));
          SimMember teller = cluster.present().get(random.nextInt(cluster.present().size()));
          cluster.replace(teller, lost, fresh);
          if (random.nextBoolean()) {
            simulation.runFor(Duration.ofMillis(random.nextInt(1000)));
            SimMember killed = cluster.present().get(random.nextInt(cluster.present().size()));
            killed.crash();
            simulation.runFor(Duration.ofMillis(random.nextInt(3000)));
            killed.start();
          }
          cluster.awaitService(MOVED_WITHIN);
          Ring ring = cluster.present().getFirst().node().ring();
          assertThat(ring != null && ring.contains(fresh.id())).isTrue();
          cluster.runOut(Duration.ofSeconds(15));
          cluster.heal();
          cluster.history.checkAllAnswered();
          cluster.history.checkNothingIsLost(cluster);
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  /**
   * A cancelled plan leaves rows that are dropped after all hints, and the next plan waits for
   * that.
   */
  @Test
  void hintsForALostNodeDoNotDelayItsReplacement() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = formed(SimCluster.of(simulation, 4).seeds(2).fixedShares().build());
          Workload.start(cluster, mixed(), Duration.ofSeconds(3));
          simulation.runFor(Duration.ofSeconds(1));
          SimMember keeper = cluster.member(0);
          SimMember lost = cluster.member(3);
          cluster.lose(lost);
          keeper.node().admin().leave(cluster.member(2).id(), RingAdmin.Veto.NONE);
          simulation.runFor(Duration.ofSeconds(2));
          keeper.node().admin().cancelPlan();
          SimMember fresh = cluster.add();
          fresh.start();

          cluster.replace(keeper, lost, fresh);

          cluster.awaitService(MOVED_WITHIN);
          cluster.history.checkNothingIsLost(cluster);
        });
  }
}
