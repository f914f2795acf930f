package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Multi-key commands on a few shared keys wait in turn, however long the queue is. */
final class BusyKeysSimulationTest {
  private static final int KEYS = 3;
  private static final Duration LOAD = Duration.ofSeconds(6);

  /** Of the keys l0, s0, k0 and so on. */
  private static List<String> commands() {
    List<String> commands = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      int next = (i + 1) % KEYS;
      commands.add("LMOVE l%d l%d LEFT RIGHT".formatted(i, next));
      commands.add("LMOVE l%d l%d RIGHT LEFT".formatted(next, i));
      commands.add("LMPOP 2 l%d l%d LEFT".formatted(i, next));
      commands.add("RPUSH l%d a b c".formatted(i));
      commands.add("SMOVE s%d s%d %%".formatted(i, next));
      commands.add("SADD s%d %%".formatted(i));
      commands.add("MSET k%d $ k%d $".formatted(i, next));
    }
    return commands;
  }

  private static SimCluster fiveNodes(Simulation simulation, int hopMillis) {
    SimCluster cluster = SimCluster.of(simulation, 5).seeds(3).build();
    FormedRings.formed(cluster).awaitTime();
    Duration hop = Duration.ofMillis(hopMillis);
    cluster.network.setQuality(new LinkQuality(hop.dividedBy(2), hop, 0, 0));
    return cluster;
  }

  /** Returns the latencies in milliseconds. */
  private static LongSummaryStatistics runWithoutErrors(
      SimCluster cluster, int clients, List<String> commands) {
    Traffic traffic = new Traffic(cluster).start(clients, commands, Duration.ofMillis(1), LOAD);
    cluster.simulation.runFor(LOAD);
    cluster.simulation.runUntil("all end", Duration.ofSeconds(20), traffic::hasEnded);
    traffic.checkNoneFailed();
    return traffic.exchanges().stream().mapToLong(Exchange::millis).summaryStatistics();
  }

  @Test
  void queueThatIsLongerThanTheTimeoutFailsNoCommand() {
    Seeds.run(
        Seeds.count(1),
        simulation ->
            assertThat(runWithoutErrors(fiveNodes(simulation, 10), 80, commands()).getMax())
                .isGreaterThan(2000));
  }

  /**
   * A forwarded MSET that has waited through a new term is refused, and its node sends it again.
   */
  @Test
  void newTermsFailNoCommandThatWaits() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = fiveNodes(simulation, 10);
          var _ =
              simulation.after(
                  LOAD.dividedBy(2).toNanos(),
                  "new terms",
                  () -> cluster.members.forEach(member -> member.node().leases().endTerms()));
          runWithoutErrors(cluster, 60, List.of("MSET k0 $ k1 $", "MSET k1 $ k2 $"));
        });
  }

  /**
   * Each node runs for a tenth of the time, but none is suspected. A transaction then keeps its
   * keys for longer than the timeout, and single steps of others take as long.
   */
  @Test
  void transactionsThatOutlastTheTimeoutFailNoCommand() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = fiveNodes(simulation, 4);
          Duration load = Duration.ofSeconds(12);
          cluster.members.forEach(member -> starve(simulation, member, load));
          List<String> commands = new ArrayList<>();
          for (int i = 0; i < KEYS; i++) {
            int next = (i + 1) % KEYS;
            commands.add("MSET k%d $ k%d $".formatted(i, next));
            commands.add("RENAME k%d k%d".formatted(next, i));
            commands.add("MULTI; INCRBY k%d 1; INCRBY k%d -1; EXEC".formatted(i, next));
            commands.add("SCRIPTPAY k%d k%d k 1".formatted(i, next));
            commands.add("MGET k0 k1 k2");
          }

          Traffic traffic = new Traffic(cluster).start(8, commands, Duration.ofMillis(1), load);
          simulation.runFor(load);
          simulation.runUntil("all end", Duration.ofSeconds(20), traffic::hasEnded);

          traffic.checkIsAsOnOneServer();
        });
  }

  private static void starve(Simulation simulation, SimMember member, Duration duration) {
    RandomGenerator random = simulation.newRandom();
    for (long millis = 0; millis < duration.toMillis(); millis += 1 + random.nextInt(40)) {
      var _ = simulation.after(Duration.ofMillis(millis).toNanos(), "starve", member::pause);
      millis += 1 + random.nextInt(360);
      var _ = simulation.after(Duration.ofMillis(millis).toNanos(), "run", member::resume);
    }
  }

  @Test
  void slowCpusOfANewClusterFailNoCommand() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = fiveNodes(simulation, 2);
          for (SimMember member : cluster.members) {
            member.throttle(LOAD.multipliedBy(2));
            simulation.runFor(Duration.ofMillis(7));
          }
          runWithoutErrors(cluster, 50, commands());
        });
  }
}
