package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Counters in whole clusters: {@code cluster/REGIONS.md}, "Counters". Each increment counts once
 * through partitions, failovers and repair.
 */
final class CounterSimulationTest {
  private static final Duration STORM = Duration.ofSeconds(6);
  private static final Level LOCAL = Level.Named.LOCAL_QUORUM;

  private static final int INCREMENTS = 70;

  /** {@code #} is a counter, {@code #h} a hash with one, and {@code &} another key with a 0. */
  private static final List<String> RESETS =
      List.of(
          "PEXPIRE # 0",
          "SETEX # 99 0",
          "DEL & &1 &2 &3 #h",
          "MSET & 1 &1 1 &2 1 &3 1 # 0",
          "RENAME & #",
          "RENAME #h &",
          "COPY & # REPLACE",
          "MULTI; DEL #; INCRBY # 0; EXEC",
          "HGETDEL #h FIELDS 1 a",
          "HSETEX #h EX 99 FIELDS 1 a 0",
          "HPEXPIRE #h 0 FIELDS 1 a");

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
    Answer answer = cluster.ask(cluster.in(region).getFirst(), level, lines);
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

  @Test
  void everyWriteResetsWhatItHasSeenWhileIncrementsArrive() {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = twoRegions(simulation, 6, false);
          awaitCaughtUp(cluster);
          int keys = 0;
          for (Level level : List.of(LOCAL, Level.Named.ONE, Level.Named.QUORUM)) {
            for (String line : RESETS) {
              Race race = new Race(cluster, "@" + keys++, line);
              race.run(level);
              race.check();
            }
          }
        });
  }

  /** Such a command writes its keys one by one. */
  @Test
  void aDeletionResetsWhatItHasSeenAlthoughAnotherKeyHasNoMajority() {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = twoRegions(simulation, 8, true);
          awaitCaughtUp(cluster);
          List<Race> races =
              IntStream.range(0, 8)
                  .mapToObj(i -> new Race(cluster, "@" + i, "DEL # &1 &2 &3 &4 &5"))
                  .toList();
          awaitCaughtUp(cluster);
          cluster.network.isolate(
              Stream.concat(
                      cluster.in("west").stream().skip(2), cluster.in("east").stream().skip(3))
                  .map(node -> node.machine)
                  .toList());
          simulation.runFor(Duration.ofSeconds(8));

          races.forEach(race -> race.run(Level.Named.QUORUM));

          cluster.heal();
          awaitCaughtUp(cluster);
          races.forEach(Race::check);
        });
  }

  /** The west resets a counter that the east increments each millisecond. */
  private static final class Race {
    private final SimCluster cluster;
    private final String add;
    private final String read;
    private final String reset;
    private final List<Exchange> sent = new ArrayList<>();
    private int unseen;

    Race(SimCluster cluster, String key, String template) {
      boolean isHash = template.contains("#h");
      this.cluster = cluster;
      this.add = (isHash ? "HINCRBY %sh a " : "INCRBY %s ").formatted(key);
      this.read = (isHash ? "HGET %sh a" : "GET %s").formatted(key);
      this.reset = template.replace("#", key).replace("&", "other" + key);
      ask(cluster, "east", Level.Named.ALL, "SET other%s 0; %s1000000".formatted(key, add));
      ask(cluster, "east", LOCAL, add + 1000);
    }

    void run(Level level) {
      String one = (add + 1).replace("@", SimMember.COUNTER);
      SimMember east = cluster.in("east").getFirst();
      SimClient client = new SimClient(cluster, _ -> true);
      for (int i = 0; i < INCREMENTS; i++) {
        client.after(
            Duration.ofMillis(40 + i),
            () -> sent.add(SimClient.send(cluster, east, LOCAL, one, _ -> {})));
      }
      cluster.simulation.runFor(Duration.ofMillis(90));
      ask(cluster, "west", level, reset);
      unseen = INCREMENTS - sent.size();
      cluster.simulation.runFor(Duration.ofMillis(400));
    }

    void check() {
      assertThat(sent).allMatch(Exchange::isDone);
      for (String region : cluster.centres()) {
        String total = ask(cluster, region, LOCAL, read);
        assertThat(total.equals(Answer.NIL) ? 0 : Long.parseLong(total))
            .as("the total of %s after %s", region, reset)
            .isBetween((long) unseen, (long) INCREMENTS);
      }
    }
  }
}
