package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counters in whole clusters: {@code cluster/REGIONS.md}, "Counters". */
final class CounterSimulationTest {
  private static final Duration STORM = Duration.ofSeconds(6);
  private static final Level LOCAL = Level.Named.LOCAL_QUORUM;

  private static SimCluster twoRegions(Simulation simulation, int nodes, boolean isSloppy) {
    return SimCluster.of(simulation, nodes)
        .seeds(nodes)
        .centres(List.of("east", "west"))
        .wanDelay(Duration.ofMillis(35))
        .sloppy(isSloppy)
        .fixedShares()
        .formed();
  }

  private static void cut(SimCluster cluster) {
    cluster.network.isolate(cluster.in("west").stream().map(node -> node.machine).toList());
  }

  private static void awaitCaughtUp(SimCluster cluster) {
    cluster.simulation.runFor(Duration.ofSeconds(2));
    cluster.simulation.runUntil(
        "the regions have caught up",
        Duration.ofSeconds(60),
        Duration.ofMillis(100),
        () -> cluster.present().stream().allMatch(SharedKeys::hasCaughtUp));
  }

  @Test
  void incrementsCountOnceThroughPartitionsAndFailovers() {
    Seeds.run(
        Seeds.count(2, 24),
        simulation -> {
          boolean isSloppy = simulation.schedule().variant("sloppy", List.of(false, false, true));
          SimCluster cluster = twoRegions(simulation, isSloppy ? 8 : 6, isSloppy);
          SharedCounters counters = new SharedCounters(cluster, isSloppy);
          if (simulation.randomFor("cut").nextBoolean()) {
            simulation.runFor(Duration.ofSeconds(1));
            cut(cluster);
          }
          Faults.start(cluster, Faults.THAT_KEEP_DISKS, STORM);
          simulation.runFor(STORM.plus(Faults.MAX_LENGTH));
          counters.stop();
          cluster.heal();
          awaitCaughtUp(cluster);
          counters.check(false);
          cluster.repair();
          counters.check(false);
        });
  }

  /** Runs commands that semicolons separate, and returns the last reply. */
  private static String ask(SimCluster cluster, String region, Level level, String commands) {
    List<String> lines = List.of(commands.replace("@", SimMember.COUNTER).split("; ", -1));
    Answer answer = cluster.ask(cluster.in(region).get(0), level, lines);
    assertThat(answer.isDone()).as("%.60s: %s", commands, answer).isTrue();
    return answer.text();
  }

  @Test
  void weakWritesAndTransactionsMergeWithTheIncrementsOfAnotherRegion() {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = twoRegions(simulation, 6, false);
          String plain =
              IntStream.range(0, 900).mapToObj(i -> " p" + i + " v").collect(Collectors.joining());
          awaitCaughtUp(cluster);
          ask(cluster, "east", LOCAL, "HSET @large" + plain + "; HINCRBY @large a 10");
          ask(cluster, "east", LOCAL, "INCRBY @weak 10; INCRBY @weaker 10; INCRBY @renamed 10");
          ask(cluster, "east", LOCAL, "INCRBY @made 10");
          awaitCaughtUp(cluster);

          cut(cluster);
          simulation.runFor(Duration.ofSeconds(3));
          ask(cluster, "east", LOCAL, "HINCRBY @large a 3; INCRBY @weak 3; INCRBY @renamed 3");
          ask(cluster, "east", LOCAL, "INCRBY @made 3");
          ask(cluster, "east", Level.Named.ONE, "INCRBY @weaker 3");
          ask(cluster, "west", Level.Named.ONE, "INCRBY @weak 100; INCRBY @weaker 100");
          ask(cluster, "west", LOCAL, "MULTI; DEL @large; SET other 1; EXEC");
          ask(cluster, "west", LOCAL, "RENAME @renamed @target; INCR @target");
          ask(cluster, "west", LOCAL, "MULTI; INCR @made; DEL @made; INCR @made; INCR @made; EXEC");
          cluster.heal();
          awaitCaughtUp(cluster);

          for (String region : cluster.centres()) {
            assertThat(
                    List.of(
                        "HGETALL @large",
                        "GET @weak",
                        "GET @weaker",
                        "GET @renamed",
                        "GET @target",
                        "GET @made"))
                .map(read -> ask(cluster, region, LOCAL, read))
                .containsExactly("a, 3", "113", "110", "3", "11", "5");
          }
        });
  }
}
