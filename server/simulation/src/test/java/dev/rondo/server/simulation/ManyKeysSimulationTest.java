package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.scenes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command with thousands of keys stays atomic, and gives no other client an error. */
final class ManyKeysSimulationTest {
  private static final int KEYS = 4000;

  private static String forKeys(String format) {
    return IntStream.range(0, KEYS).mapToObj(format::formatted).collect(Collectors.joining(" "));
  }

  private static String text(CommitScene s, SimMember at, String line) {
    return s.await(s.begin(at, line)).text();
  }

  @Test
  void noRequestToALeaseholderHasMoreThanAPartOfTheKeys() {
    scenes(s -> {
      Pattern name = Pattern.compile("session:");
      LongSummaryStatistics keys = new LongSummaryStatistics();
      s.cluster.network.addTap((_, _, _, message) -> {
        if (message instanceof ForwardMessages.ForwardBatch batch) {
          for (byte[] request : batch.commands()) {
            keys.accept(name.matcher(SimCommand.text(request)).results().count());
          }
        }
      });

      assertThat(text(s, s.a, "MSET " + forKeys("session:%1$d %1$d"))).isEqualTo("OK");
      assertThat(text(s, s.a, "MGET " + forKeys("session:%d")).replace(",", ""))
          .isEqualTo(forKeys("%d"));
      assertThat(text(s, s.a, "DEL " + forKeys("session:%d"))).isEqualTo("" + KEYS);
      assertThat(text(s, s.b, "EXISTS " + forKeys("session:%d"))).isEqualTo("0");

      assertThat(keys.getSum()).isGreaterThan(KEYS);
      assertThat(keys.getMax()).isLessThanOrEqualTo(KeyLocks.MANY_KEYS);
    });
  }

  /** The slow links make the command take longer than the timeout of requests. */
  @Test
  void clientsOfItsKeysWaitLongerThanTheirTimeout() {
    scenes(s -> {
      s.evenLinks(180);
      CompletableFuture<Answer> large = s.begin(s.a, "MSET " + forKeys("k%d 1"));
      s.pass(400);
      List<CompletableFuture<Answer>> early = visit(s, 0, "INCR k%d", "EXPIRE k%d 99");
      early.addAll(visit(s, 20, "MULTI; INCR k%1$d; INCR k1%1$d; EXEC", "SCRIPTSWAP 5 k%d"));
      s.pass(2100);
      assertThat(early).anyMatch(answer -> !answer.isDone());
      assertThat(s.await(large).text()).isEqualTo("OK");

      assertThat(early).allSatisfy(answer -> assertThat(s.await(answer).isDone()).isTrue());
      assertThat(text(s, s.c, "MGET k0 k1 k2 k3 k4 k5")).isEqualTo("2, 2, 2, 2, 2, 2");
    });
  }

  @Test
  void pipelineWaitsForItInOrder() {
    scenes(s -> {
      s.evenLinks(180);
      String tag = s.keyOf(s.a);
      CompletableFuture<Answer> large =
          s.begin(s.a, "MSET %1$sa 1 %1$sb 1 %1$sc 1 %2$s".formatted(tag, forKeys("k%d 1")));
      s.pass(400);
      SimConnection holder = s.b.connect(Witness.NONE, Level.Named.QUORUM);
      CompletableFuture<Answer> data = s.begin(holder, "SET " + tag + "a 2");
      CompletableFuture<Answer> lock = s.begin(holder, "SET " + tag + "free 2");
      SimConnection patient = s.b.connect(Witness.NONE, Level.Named.QUORUM);
      CompletableFuture<Answer> first = s.begin(patient, "SET " + tag + "b 2");
      CompletableFuture<Answer> second = s.begin(patient, "SET " + tag + "c 2");
      CompletableFuture<Answer> watch = s.begin(s.a, "WATCH " + tag + "a");

      assertThat(s.await(lock).text()).isEqualTo("OK");
      assertThat(data).isDone();
      assertThat(s.await(large).text()).isEqualTo("OK");
      assertThat(List.of(data, first, second, watch)).allMatch(each -> s.await(each).isDone());
      assertThat(s.reply(s.c, "MGET %1$sa %1$sb %1$sc", tag)).isEqualTo("2, 2, 2");
    });
  }

  /** Slow links keep the write intents for longer than the timeout. */
  @Test
  void readersWaitAtItsIntentsLongerThanTheirTimeout() {
    scenes(s -> {
      s.evenLinks(180);
      String own = s.keyOf(s.a);
      String other = s.keyOf(s.c);
      CompletableFuture<Answer> large =
          s.begin(s.a, "MSET %s 1 %s 1 %s".formatted(own, other, forKeys("k%d 1")));
      s.simulation.runUntil("the intent", Duration.ofSeconds(9), () -> s.hasIntent(s.a, own));
      List<CompletableFuture<Answer>> reads = new ArrayList<>();
      for (SimMember at : s.cluster.members) {
        reads.add(s.begin(at, "GET " + own));
        reads.add(s.begin(at, "MGET " + own + " " + other));
      }
      s.pass(2100);
      assertThat(s.hasIntent(s.a, own)).isTrue();
      assertThat(s.await(large).text()).isEqualTo("OK");

      assertThat(reads).extracting(read -> s.await(read).text()).containsOnly("1", "1, 1");
    });
  }

  /** Sends each command for six keys, through all nodes. */
  private static List<CompletableFuture<Answer>> visit(CommitScene s, int key, String... formats) {
    List<CompletableFuture<Answer>> answers = new ArrayList<>();
    for (String format : formats) {
      for (int i = 0; i < 6; i++) {
        answers.add(s.begin(s.cluster.member(i % 3), format.formatted(key++)));
      }
    }
    return answers;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void crashOfItsExecutorLeavesAllOrNothing(boolean isCommitted) {
    scenes(s -> {
      String line = "MSET " + forKeys("k%d 1");
      if (isCommitted) {
        var _ = s.untilCommitted(s.a, line);
      } else {
        var _ = s.begin(s.a, line);
        s.untilIntent("k" + (KEYS / 2));
      }
      s.a.crash();
      s.pass(3000);

      assertThat(text(s, s.b, "EXISTS " + forKeys("k%d"))).isEqualTo(isCommitted ? "" + KEYS : "0");
      s.endFaults();
      s.checkNoIntentStays();
    });
  }

  @Test
  void longPipelineOfImmediateRepliesNeedsNoDeepStack() {
    scenes(s -> {
      List<String> lines = new ArrayList<>(List.of("MULTI"));
      lines.addAll(Collections.nCopies(KEYS, "GET k"));
      lines.add("DISCARD");
      CompletableFuture<Answer> last = new CompletableFuture<>();
      s.a.connect(Witness.NONE, Level.Named.QUORUM).send(lines, last::complete);
      s.pass(1000);

      assertThat(last.thenApply(Answer::text)).isCompletedWithValue("OK");
    });
  }

  @Test
  void leasesThatMoveEndNoAttempt() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 3).seeds(3).formed();
          simulation.runFor(Duration.ofSeconds(11));
          assertThat(cluster.ask(cluster.member(0), "MSET " + forKeys("k%d 1")).isDone()).isTrue();
          LinkQuality slow = new LinkQuality(Duration.ofMillis(70), Duration.ofMillis(70), 0, 0);
          for (SimMember from : cluster.members) {
            cluster.members.forEach(
                to -> cluster.network.setQuality(from.machine, to.machine, slow));
          }
          int leases = cluster.member(1).node().leases().count();

          CompletableFuture<Answer> answer = new CompletableFuture<>();
          cluster
              .member(0)
              .connect(Witness.NONE, Level.Named.QUORUM)
              .send(List.of("DEL " + forKeys("k%d")), answer::complete);
          // in the middle of the second in which a move makes a leaseholder refuse a part
          simulation.runFor(Duration.ofMillis(800));
          cluster.member(1).node().shares().drain(() -> {});
          simulation.runUntil("the answer", Duration.ofSeconds(20), answer::isDone);

          assertThat(answer.join().text()).isEqualTo("" + KEYS);
          assertThat(cluster.member(1).node().leases().count()).isLessThan(leases);
          assertThat(cluster.member(0).node().keyspace().counts().retries()).isZero();
        });
  }
}
