package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.scenes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Transactions with many keys or elements end, although keys expire and other clients write. */
final class LargeTransactionSimulationTest {
  private static final int KEYS = 128;

  private static String forKeys(String format, String separator) {
    return IntStream.range(0, KEYS)
        .mapToObj(format::formatted)
        .collect(Collectors.joining(separator));
  }

  /** One key expires every 25 ms, in the order of their numbers. A commit takes longer. */
  private static void setExpiring(CommitScene s) {
    String sets =
        IntStream.range(0, KEYS)
            .mapToObj(i -> "SET k%d 1 PX %d".formatted(i, 100 + 25 * i))
            .collect(Collectors.joining("; "));
    assertThat(s.await(s.begin(s.a, "MULTI; " + sets + "; EXEC")).isDone()).isTrue();
    s.pass(200);
    s.evenLinks(20);
  }

  @Test
  void workOnKeysThatKeepExpiringEnds() {
    String keys = forKeys("k%d", " ");
    List<String> lines =
        List.of(
            "DEL " + keys,
            "MGET " + keys,
            "SCRIPTINCR " + keys,
            "MULTI; " + forKeys("SETEX k%d 60 2", "; ") + "; EXEC",
            "MULTI; MSET x 1 y 1; EXISTS " + keys + "; EXEC");
    scenes(s -> {
      for (String line : lines) {
        setExpiring(s);
        long beganNanos = s.simulation.nowNanos();
        assertThat(s.await(s.begin(s.a, line)).outcome()).as(line).isEqualTo(Answer.Outcome.DONE);
        assertThat(Duration.ofNanos(s.simulation.nowNanos() - beganNanos))
            .as(line)
            .isLessThan(Duration.ofMillis(1500));
      }
    });
  }

  /** The keys that DEL has not counted must have expired when it replies. */
  @Test
  void intentsStayUntilTheTimeOfAnAttemptThatRunsAhead() {
    scenes(s -> {
      setExpiring(s);
      CompletableFuture<Answer> deleted = s.begin(s.a, "DEL " + forKeys("k%d", " "));
      s.evenLinks(100);
      s.pass(700); // the first attempt is slow, so the second is far ahead of its time
      s.evenLinks(1);
      int count = Integer.parseInt(s.await(deleted).text());
      assertThat(count).isPositive();
      assertThat(s.reply(s.b, "EXISTS %s", forKeys("k%d", " "))).isEqualTo("0");
    });
  }

  @Test
  void attemptThatRunsAheadLeavesHybridTimeAlone() {
    scenes(s -> {
      setExpiring(s);
      CompletableFuture<Answer> deleted = s.begin(s.a, "DEL " + forKeys("k%d", " "));
      s.evenLinks(100);

      for (int step = 0; step < 200 && !deleted.isDone(); step++) {
        s.pass(20);
        assertThat(s.a.node().hybridTime().millisWithLead() - s.a.machine.wallClock().millis())
            .isLessThan(100);
      }
      assertThat(s.await(deleted).isDone()).isTrue();
    });
  }

  @Test
  void readOfManyKeysEndsBesideManyWriters() {
    scenes(s -> {
      RandomGenerator random = s.simulation.newRandom();
      assertThat(s.reply(s.a, "MSET %s", forKeys("k%d 0", " "))).isEqualTo("OK");
      s.evenLinks(20);
      for (int i = 0; i < 64; i++) {
        keepTransferring(
            s, s.cluster.member(i % 3).connect(Witness.NONE, Level.Named.QUORUM), random);
      }
      s.pass(200);
      for (int i = 0; i < Effort.of(2, 8); i++) {
        Answer balances = s.await(s.begin(s.cluster.member(i % 3), "MGET " + forKeys("k%d", " ")));
        assertThat(balances.isDone()).as("%s", balances).isTrue();
        assertThat(Stream.of(balances.text().split(", ")).mapToInt(Integer::parseInt).sum())
            .isZero();
      }
    });
  }

  private static void keepTransferring(
      CommitScene s, SimConnection client, RandomGenerator random) {
    String transfer =
        "MULTI; DECR k%d; INCR k%d; EXEC".formatted(random.nextInt(KEYS), random.nextInt(KEYS));
    var _ = s.begin(client, transfer).thenRun(() -> keepTransferring(s, client, random));
  }

  /**
   * With a round trip for each missing page, the other writer would wait for longer than it may.
   */
  @Test
  void multiFetchesThePagesOfAnotherNodeTogether() {
    scenes(s -> {
      RandomGenerator random = s.simulation.newRandom();
      String board = s.keyOf(s.b);
      int members = 10_000;
      for (int from = 0; from < members; from += 500) {
        String some =
            IntStream.range(from, from + 500)
                .mapToObj(i -> "%d %<050d".formatted(i))
                .collect(Collectors.joining(" "));
        assertThat(s.reply(s.b, "ZADD %s %s", board, some)).isEqualTo("500");
      }
      s.delay(s.a, s.b, 50);
      String increments =
          random
              .ints(100, 0, members)
              .mapToObj(i -> "ZINCRBY %s 1 %050d".formatted(board, i))
              .collect(Collectors.joining("; "));
      CompletableFuture<Answer> multi =
          s.begin(s.a, "MULTI; INCR %s; %s; EXEC".formatted(s.keyOf(s.a), increments));
      s.pass(100);
      assertThat(s.reply(s.b, "ZINCRBY %s 1 other", board)).isEqualTo("1");
      assertThat(s.await(multi).isDone()).isTrue();
    });
  }
}
