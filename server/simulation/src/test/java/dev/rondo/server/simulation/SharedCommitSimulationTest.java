package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Concurrent transactions share commits, and each stays whole. Busy keys cause no convoy. Each
 * member of a group runs exactly once, or at most once after {@code TIMEOUT}.
 */
final class SharedCommitSimulationTest {
  private static final int CLIENTS = 48;

  private static String increment(String tag) {
    return "MULTI; INCR %sx; INCR %<sy; EXEC".formatted(tag);
  }

  @Test
  void transactionsOnTheSameKeysFormNoConvoy() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 3, 3);
          String tag = s.keyOf(s.a);
          Traffic traffic = new Traffic(s.cluster);
          for (int i = 0; i < CLIENTS; i++) {
            traffic.begin(s.cluster.member(i % 3), increment(tag));
          }
          s.until("all replies", traffic::hasEnded);
          assertThat(traffic.exchanges())
              .allMatch(each -> each.millis() < 20 * CommitScene.HOP_MILLIS)
              .extracting(each -> each.answer().text())
              .containsExactlyInAnyOrderElementsOf(
                  IntStream.rangeClosed(1, CLIENTS).mapToObj(i -> i + ", " + i).toList());
        });
  }

  @Test
  void watchSeesEarlierRecordsThatAreInFlight() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 3, 3);
          String tag = s.keyOf(s.a);
          s.reply(s.a, "SET %sx 0", tag);
          List<SimConnection> clients =
              Stream.generate(() -> s.a.connect(Witness.NONE, Level.Named.QUORUM))
                  .limit(4)
                  .toList();
          clients.forEach(client -> s.await(s.begin(client, "WATCH " + tag + "x")));
          var _ = s.begin(s.a, "MULTI; GET %sx; INCR %<sy; EXEC".formatted(tag));
          s.pass(1);
          var answers = clients.stream().map(client -> s.begin(client, increment(tag))).toList();
          assertThat(answers)
              .extracting(each -> s.await(each).text())
              .containsExactlyInAnyOrder("1, 2", Answer.NIL, Answer.NIL, Answer.NIL);
        });
  }

  @Test
  void busyKeysStayWholeThroughFailovers() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 3, 3);
          List<String> tags = List.of(s.keyOf(s.a), s.keyOf(s.a), s.keyOf(s.a));
          List<Traffic> all =
              tags.stream()
                  .map(tag ->
                      new Traffic(s.cluster)
                          .start(
                              6,
                              List.of(increment(tag)),
                              Duration.ofMillis(40),
                              CommitScene.FAILOVERS))
                  .toList();
          s.failOverTwice();
          for (int i = 0; i < tags.size(); i++) {
            Traffic traffic = all.get(i);
            int last = Integer.parseInt(traffic.ask(increment(tags.get(i))).split(", ", 2)[0]);
            List<String> replies =
                traffic.exchanges().stream()
                    .map(Exchange::answer)
                    .filter(Answer::isDone)
                    .map(Answer::text)
                    .toList();
            assertThat(replies)
                .hasSizeGreaterThan(100)
                .doesNotHaveDuplicates()
                .allMatch(reply -> reply.matches("(\\d+), \\1"));
            assertThat(last)
                .isBetween(
                    replies.size(),
                    (int) traffic.exchanges().stream().filter(each -> !each.isRefused()).count());
          }
          s.awaitEmptyTables();
          s.checkNoIntentStays();
        });
  }

  @Test
  void transactionsOnBusyKeysRunOnceUnderFaults() {
    Seeds.run(
        Seeds.count(8),
        simulation ->
            checkEachRunsOnce(simulation, "MULTI; INCR @n; HINCRBY @ids $ 1; EXEC", "HGET @ids $"));
  }

  /** A follower's id is a key that the group has not read yet. */
  @Test
  void groupedScriptsRunOnceUnderFaults() {
    Seeds.run(
        Seeds.count(8), simulation -> checkEachRunsOnce(simulation, "SCRIPTINCR @n @$", "GET @$"));
  }

  /**
   * Each request adds 1 to a shared counter and to a counter of its own, its id.
   *
   * @param read returns the counter of an id
   */
  private static void checkEachRunsOnce(Simulation simulation, String pattern, String read) {
    CommitScene s = new CommitScene(simulation, 3, 3);
    String tag = s.keyOf(s.a);
    Traffic traffic =
        new Traffic(s.cluster)
            .start(
                CLIENTS / 2,
                List.of(pattern.replace("@", tag)),
                Duration.ofMillis(20),
                Duration.ofSeconds(12));
    RandomGenerator random = simulation.randomFor("shared commits");
    s.pass(600 + random.nextInt(100));
    s.until("a record in flight", () -> s.a.node().doubts().has(CommitScene.key(tag + "n")));
    s.pass(CommitScene.HOP_MILLIS + 1); // the replicas have it, but A does not know
    s.cutOff(s.a);
    s.pass(5000); // A gives up finding out its outcome
    s.endFaults();
    s.pass(600 + random.nextInt(100));
    s.cutOff(s.a);
    s.pass(random.nextInt(2000));
    s.endFaults();
    s.pass(600 + random.nextInt(100));

    s.a.crash();
    s.pass(1500);
    s.endFaults();
    s.pass(CommitScene.FAILOVERS.toMillis());

    List<Exchange> sent = List.copyOf(traffic.exchanges());
    List<CompletableFuture<Answer>> reads =
        IntStream.rangeClosed(1, sent.size())
            .mapToObj(i -> read.replace("@", tag).replace("$", "" + i * SimClient.INCREMENTS))
            .map(line -> s.begin(s.a, line))
            .toList();
    List<String> runs = reads.stream().map(each -> s.await(each).text()).toList();

    for (int i = 0; i < sent.size(); i++) {
      Exchange each = sent.get(i);
      assertThat(runs.get(i))
          .as("the runs of %s", each)
          .isIn(each.isRefused() ? Answer.NIL : "1", each.isDone() ? "1" : Answer.NIL);
    }
    assertThat(traffic.ask("GET " + tag + "n")).isEqualTo("" + Collections.frequency(runs, "1"));
  }
}
