package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Counts the write-backs when a plan ends nearly all terms, at 5,000 requests per second. Five of
 * six are reads. No key is used twice, as is usual within seconds among very many sessions.
 */
final class WriteBackSimulationTest {
  private static final int PER_SECOND = 5000;
  private static final int REQUESTS = 2 * PER_SECOND;
  private static final int CONNECTIONS = 600;
  private static final int KEYS_AT_ONCE = 100;
  private static final Set<Class<?>> REQUEST_MESSAGES =
      Set.of(ReadMessages.class, WriteMessages.class, ForwardMessages.class);
  private static final Duration PLAN_LIMIT = Duration.ofSeconds(60);

  @Test
  void joinTurnsFewReadsIntoWrites() {
    Seeds.run(Seeds.count(4), simulation -> assertThat(peakOfJoin(simulation, 1)).isLessThan(300));
  }

  /** Busy nodes answer late, and more slots have a write in flight when they are compared. */
  @Test
  void joinOfBusyNodesTurnsFewReadsIntoWrites() {
    Seeds.run(
        Seeds.count(4), simulation -> assertThat(peakOfJoin(simulation, 30)).isLessThan(1800));
  }

  /** The first node has the last ring of the plan 200 ms before the others. */
  @Test
  void noReadFailsWhileTheNewRingSpreads() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = beforeSwitch(simulation);
          long lastEpoch = topologyOf(cluster).epoch() + 2;
          AtomicLong beforeNanos = new AtomicLong(simulation.nowNanos());
          cluster.network.drop((_, _, message) -> {
            if (cluster.members.stream().allMatch(at -> at.node().state().epoch() < lastEpoch)) {
              beforeNanos.set(simulation.nowNanos());
              return false;
            }
            return simulation.nowNanos() - beforeNanos.get() < 200_000_000
                && !REQUEST_MESSAGES.contains(message.getClass().getEnclosingClass());
          });
          assertThat(peakUnderLoad(cluster)).isPositive();
          assertThat(topologyOf(cluster).epoch()).isEqualTo(lastEpoch);
        });
  }

  private static SimCluster beforeSwitch(Simulation simulation) {
    SimCluster cluster = filled(simulation);
    SimMember fresh = cluster.add();
    fresh.start();
    simulation.runUntil(
        "the new node is up",
        PLAN_LIMIT,
        () -> fresh.node().members().self().state() == MemberState.UP);
    return cluster;
  }

  private static int peakOfJoin(Simulation simulation, int maxDelayMillis) {
    SimCluster cluster = beforeSwitch(simulation);
    cluster.network.setQuality(
        new LinkQuality(Duration.ofNanos(100_000), Duration.ofMillis(maxDelayMillis), 0, 0));
    assertThat(topologyOf(cluster).plan()).isNotNull();

    int peak = peakUnderLoad(cluster);

    assertThat(topologyOf(cluster).plan()).isNull();
    return peak;
  }

  private static Topology topologyOf(SimCluster cluster) {
    return Objects.requireNonNull(cluster.member(0).node().topology());
  }

  private static SimCluster filled(Simulation simulation) {
    SimCluster cluster = SimCluster.of(simulation, 3).formed();
    for (int first = 0; first < REQUESTS; first += KEYS_AT_ONCE) {
      List<String> writes =
          IntStream.range(first, first + KEYS_AT_ONCE)
              .filter(WriteBackSimulationTest::isRead)
              .mapToObj(request -> "SET s" + request + " 1")
              .toList();
      assertThat(cluster.ask(cluster.member(0), Level.Named.QUORUM, writes).text()).isEqualTo("OK");
    }
    return cluster;
  }

  private static boolean isRead(int request) {
    return request % 6 != 0;
  }

  /** The most write-backs within any second. */
  private static int peakUnderLoad(SimCluster cluster) {
    List<SimConnection> connections =
        IntStream.range(0, CONNECTIONS)
            .mapToObj(i -> cluster.member(i / 6 % 3).connect(Witness.NONE, Level.Named.QUORUM))
            .toList();
    List<String> answers = new ArrayList<>();
    long[] counts = new long[REQUESTS];
    long peak = 0;
    for (int i = 0; i < REQUESTS; i++) {
      counts[i] = writeBacks(cluster);
      peak = Math.max(peak, counts[i] - counts[Math.max(0, i - PER_SECOND)]);
      connections
          .get(i % CONNECTIONS)
          .send(
              List.of(isRead(i) ? "GET s" + i : "SET s" + i + " 1"),
              answer -> answers.add(answer.text()));
      cluster.simulation.runFor(Duration.ofSeconds(1).dividedBy(PER_SECOND));
    }
    cluster.simulation.runUntil("all answers", PLAN_LIMIT, () -> answers.size() == REQUESTS);
    assertThat(answers).containsOnly("1", "OK");
    return Math.toIntExact(peak);
  }

  private static long writeBacks(SimCluster cluster) {
    return cluster.members.stream().mapToLong(member -> member.node().writeBacks()).sum();
  }
}
