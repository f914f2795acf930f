package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.Effort;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

/**
 * Sessions of half an hour, on machines of which one has a clock that is hours off. That clock
 * neither hides nor shortens sessions, and all nodes name it.
 */
final class ClockSimulationTest {
  private static final Workload WRITING =
      new Workload(List.of(Kind.SET_EX), SimClient.keys("session", 40), SimClient.thinking(30));

  /** Runs a scenario with a clock that goes wrong in either direction. */
  private void everySessionStays(int size, BiConsumer<SimCluster, Wrong> scenario) {
    Seeds.run(
        Seeds.count(2, 10),
        simulation -> {
          SimCluster cluster =
              SimCluster.of(simulation, size).slowPercent(10).fixedShares().build();
          Duration by = Duration.ofHours(simulation.schedule().variant("hours", List.of(2, -2)));
          SimMember member = cluster.member(simulation.schedule().sweep(size));
          scenario.accept(cluster, new Wrong(member, by));
          checkAllAreThere(cluster);
          for (SimMember each : cluster.members) {
            assertThat(each.node().clocks().offsetsMillis())
                .as("how %s sees the clocks", each)
                .hasEntrySatisfying(
                    member.id(),
                    offset -> assertThat(offset).isCloseTo(by.toMillis(), Offset.offset(600L)));
          }
        });
  }

  private record Wrong(SimMember member, Duration by) {
    void jump() {
      member.machine.jumpWallClock(by);
    }
  }

  private static void write(SimCluster cluster, Duration duration) {
    Workload.start(cluster, Collections.nCopies(4, WRITING), duration);
  }

  private static void checkAllAreThere(SimCluster cluster) {
    cluster.simulation.runFor(History.ANSWER_WITHIN);
    cluster.history.checkAllAnswered();
    List<Operation> reads = new ArrayList<>();
    List<Key> keys = List.copyOf(cluster.history.keys());
    assertThat(keys).hasSizeGreaterThan(30);
    for (Key key : keys) {
      for (SimMember member : cluster.members) {
        for (Level level : List.of(Level.Named.ONE, Level.Named.QUORUM)) {
          SimCommand get = new SimCommand(1_000_000_000L + reads.size(), Kind.GET, key, "", level);
          Operation read = SimClient.send(cluster, member, get, _ -> {});
          reads.add(read);
        }
      }
      for (Entry copy : cluster.copies(key)) {
        assertThat(copy != null && !copy.isTombstone()).as("a copy of %s", key).isTrue();
      }
    }
    cluster.simulation.runFor(Effort.IS_FULL ? History.ANSWER_WITHIN : Duration.ofSeconds(1));
    assertThat(reads)
        .allSatisfy(read -> {
          assertThat(read.isDone()).as("%s", read).isTrue();
          assertThat(read.reply()).as("%s", read).isNotEqualTo(Answer.NIL);
        });
  }

  @Test
  void clockWrongFromStart() {
    everySessionStays(
        3,
        (cluster, wrong) -> {
          wrong.jump();
          cluster.members.forEach(SimMember::start);
          cluster.awaitService(Duration.ofSeconds(40));
          write(cluster, Duration.ofSeconds(3));
          cluster.simulation.runFor(Duration.ofSeconds(3));
        });
  }

  @Test
  void clockJumpsInService() {
    everySessionStays(
        3,
        (cluster, wrong) -> {
          FormedRings.formed(cluster);
          write(cluster, Duration.ofSeconds(4));
          cluster.simulation.runFor(Duration.ofSeconds(2));
          wrong.jump();
          cluster.simulation.runFor(Duration.ofSeconds(2));
        });
  }

  @Test
  void clockWrongAfterRestart() {
    everySessionStays(
        3,
        (cluster, wrong) -> {
          FormedRings.formed(cluster);
          write(cluster, Duration.ofSeconds(6));
          cluster.simulation.runFor(Duration.ofSeconds(2));
          wrong.member().crash();
          wrong.jump();
          cluster.simulation.runFor(Duration.ofSeconds(2));
          wrong.member().start();
          cluster.awaitService(Duration.ofSeconds(20));
          cluster.simulation.runFor(Duration.ofSeconds(4));
        });
  }

  /** Two of five nodes are no majority of the clocks, but one of some slots' replicas. */
  @Test
  void lateClockShortensNoTtlWhileMostNodesAreStillDown() {
    Seeds.run(
        Seeds.count(1, 5),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 5).seeds(5).fixedShares().formed();
          SimMember late = cluster.member(0);
          String key = cluster.keyOf(late, "session");
          var second = late.node().ring().preferenceList(CommitScene.key(key).slot()).get(1);
          cluster.members.forEach(SimMember::crash);
          late.machine.jumpWallClock(Duration.ofDays(-1));
          late.start();
          cluster.members.stream()
              .filter(each -> each.id().equals(second))
              .forEach(SimMember::start);
          simulation.runFor(Duration.ofSeconds(10));

          assertThat(cluster.ask(late, "SET " + key + " ada EX 3600").text()).isEqualTo("OK");
          cluster.heal();

          assertThat(cluster.ask(cluster.member(1), "GET " + key).text()).isEqualTo("ada");
        });
  }

  /** Two clocks have no majority, but the nodes keep the time that they agreed on before. */
  @Test
  void oneOfTwoClocksJumpsBeforeRestart() {
    everySessionStays(
        2,
        (cluster, wrong) -> {
          FormedRings.formed(cluster);
          write(cluster, Duration.ofSeconds(6));
          cluster.simulation.runFor(Duration.ofSeconds(2));
          wrong.jump();
          cluster.simulation.runFor(Duration.ofSeconds(2));
          wrong.member().crash();
          wrong.member().start();
          cluster.awaitService(Duration.ofSeconds(20));
          cluster.simulation.runFor(Duration.ofSeconds(4));
        });
  }

  /** What is written after a flush is kept, though all clocks were ahead when it was done. */
  @Test
  void writesAfterFlushSurviveClocksSetBack() {
    Seeds.run(
        Seeds.count(3),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 3).slowPercent(10).fixedShares().build();
          FormedRings.formed(cluster);
          long flushedAt = cluster.member(0).machine.wallClock().millis();
          cluster.members.forEach(member -> member.flush(flushedAt << 16));
          cluster.members.forEach(SimMember::crash);
          cluster.members.forEach(member -> member.machine.jumpWallClock(Duration.ofHours(-1)));
          cluster.members.forEach(SimMember::start);
          cluster.awaitService(Duration.ofSeconds(40));
          write(cluster, Duration.ofSeconds(3));
          simulation.runFor(Duration.ofSeconds(3));
          checkAllAreThere(cluster);
        });
  }
}
