package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Single moments at which a fault, or another client, meets a command over several keys. */
final class KeyLockSimulationTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** Three nodes that hold their leases. */
  private static final class Scene {
    final SimCluster cluster;
    final SimMember a;
    final SimMember b;
    final SimMember c;

    Scene(Simulation simulation, int slowPercent) {
      cluster = SimCluster.of(simulation, 3).slowPercent(slowPercent).fixedShares().formed();
      a = cluster.member(0);
      b = cluster.member(1);
      c = cluster.member(2);
      pass(1000);
    }

    CompletableFuture<Answer> begin(SimMember at, String... lines) {
      CompletableFuture<Answer> answer = new CompletableFuture<>();
      at.connect(Witness.NONE, Level.Named.QUORUM).send(List.of(lines), answer::complete);
      return answer;
    }

    Answer await(CompletableFuture<Answer> answer) {
      cluster.simulation.runUntil("the answer", LIMIT, answer::isDone);
      return answer.join();
    }

    String done(SimMember at, String line) {
      Answer answer = await(begin(at, line));
      assertThat(answer.isDone()).as("%s: %s", line, answer).isTrue();
      return answer.text();
    }

    /** Lets something happen right after a node has sent its next message of a kind. */
    void afterNext(SimMember from, Class<? extends Message> kind, Runnable what) {
      AtomicBoolean isOver = new AtomicBoolean();
      cluster.network.addTap((sender, _, _, message) -> {
        if (sender.equals(from.machine) && kind.isInstance(message) && !isOver.getAndSet(true)) {
          var _ = cluster.simulation.after(0, "the moment", what);
        }
      });
    }

    void cutOff(SimMember member) {
      cluster.network.isolate(List.of(member.machine));
    }

    void pass(long millis) {
      cluster.simulation.runFor(Duration.ofMillis(millis));
    }
  }

  private static void scenes(Consumer<Scene> test) {
    Seeds.run(Seeds.count(2), simulation -> test.accept(new Scene(simulation, 0)));
  }

  /** The STORE waits until a majority has the source, and meanwhile its lease is renewed. */
  @Test
  void storeCommandSucceedsWhileLeasesOfOtherSlotsChange() {
    scenes(s -> {
      String key = s.cluster.keyOf(s.a, "set");
      s.cluster.network.setQuality(
          new LinkQuality(Duration.ofMillis(60), Duration.ofMillis(60), 0, 0));
      for (int i = 1; i <= 5; i++) {
        s.a.node().leases().endTerms();
        CompletableFuture<Answer> added = s.begin(s.a, "SADD " + key + "source " + i);
        String stored = s.done(s.a, "SUNIONSTORE %starget %ssource".formatted(key, key));
        assertThat(Integer.parseInt(stored)).isBetween(i - 1, i);
        assertThat(s.await(added).text()).isEqualTo("1");
      }
    });
  }

  /** Leases end with the phase SWITCH, while some STORE waits until a majority has its source. */
  @Test
  void storeCommandSucceedsWhileItsSlotSwitches() {
    scenes(s -> {
      s.cluster.network.setQuality(
          new LinkQuality(Duration.ofMillis(20), Duration.ofMillis(20), 0, 0));
      s.a.node().admin().reweigh(s.a.id(), 50, RingAdmin.Veto.NONE);
      List<CompletableFuture<Answer>> answers = new ArrayList<>();
      for (int i = 0; !s.a.node().state().isSwitching(); i++) {
        assertThat(i).as("rounds before SWITCH").isLessThan(500);
        String key = s.cluster.keyOf(s.a, "set" + i);
        answers.add(s.begin(s.a, "SADD " + key + "source 1"));
        s.pass(10);
        answers.add(s.begin(s.a, "SUNIONSTORE %starget %ssource".formatted(key, key)));
      }
      assertThat(answers).map(s::await).allMatch(Answer::isDone);
    });
  }

  @Test
  void logoutBesideRenameEndsTheSession() {
    scenes(s -> {
      String old = s.cluster.keyOf(s.a, "old");
      String fresh = s.cluster.keyOf(s.b, "new");
      for (int i = 0; i < 40; i++) {
        s.done(s.a, "HSET " + old + " user 1");
        CompletableFuture<Answer> rename =
            s.begin(s.cluster.member(i % 3), "RENAME " + old + " " + fresh);
        s.cluster.simulation.runFor(Duration.ofNanos(100_000L * i));
        assertThat(s.done(s.c, "DEL " + fresh + " " + old)).isEqualTo("1");
        assertThat(s.await(rename).text()).isIn("OK", "ERR no such key");
        assertThat(s.done(s.c, "EXISTS " + fresh + " " + old)).isEqualTo("0");
      }
    });
  }

  /** DEL finds no new key, loses that lock, and reaches the old key after the RENAME. */
  @Test
  void logoutWhoseFirstLockHasEndedStillEndsTheSession() {
    scenes(s -> {
      String old = s.cluster.keyOf(s.a, "old");
      String fresh = s.cluster.keyOf(s.b, "new");
      s.done(s.a, "SET " + old + " ann");
      // keys are locked 128 at a time, so that of the old key follows the first replies
      String others = String.join(" ", SimClient.keys(fresh, 127));
      s.afterNext(s.c, ForwardMessages.ForwardBatch.class, s.c::pause);
      CompletableFuture<Answer> logout =
          s.begin(
              s.c, "DEL %s %s %s %s".formatted(fresh, others, old, s.cluster.keyOf(s.c, "own")));
      s.pass(1200);
      assertThat(s.done(s.a, "RENAME " + old + " " + fresh)).isEqualTo("OK");

      s.c.resume();

      assertThat(s.await(logout).text()).isEqualTo("1");
      assertThat(s.done(s.a, "EXISTS " + fresh + " " + old)).isEqualTo("0");
    });
  }

  /** The lease of the lock has ended, but no other node has taken over. */
  @Test
  void commandOutlastsTheLeaseOfItsLock() {
    scenes(s -> {
      String key = s.cluster.keyOf(s.b, "k");
      String line = "MSET " + key + " 1 " + s.cluster.keyOf(s.a, "other") + " 1";
      for (int millis = 500; millis <= 600; millis += 50) {
        s.afterNext(s.b, ForwardMessages.ForwardBatchReply.class, s.a::pause);
        CompletableFuture<Answer> first = s.begin(s.a, line);
        s.pass(10);
        CompletableFuture<Answer> second = s.begin(s.b, "SET " + key + " 2 GET");
        s.pass(5);
        s.b.pause();
        s.a.resume();
        s.pass(millis);
        s.b.resume();
        assertThat(s.await(first).text()).as("after %d ms", millis).isEqualTo("OK");
        assertThat(s.await(second).text() + " then " + s.done(s.c, "GETDEL " + key))
            .isIn("1 then 2", Answer.NIL + " then 1");
        s.pass(3000);
      }
    });
  }

  @Test
  void lockOfAPausedNodeEndsAndItsCommandRunsAgain() {
    scenes(s -> {
      String key = s.cluster.keyOf(s.b, "k");
      s.done(s.a, "SET " + key + " old");
      s.afterNext(s.b, ForwardMessages.ForwardBatchReply.class, s.a::pause);
      CompletableFuture<Answer> late =
          s.begin(s.a, "DEL " + key + " " + s.cluster.keyOf(s.a, "other"));
      s.pass(10);
      assertThat(s.done(s.b, "GETDEL " + key)).isEqualTo("old");
      s.a.resume();
      assertThat(s.await(late).text()).isEqualTo("0");
    });
  }

  @Test
  void moveWhoseExecutorFailsAfterItsReadsDoesNothingAndIsNotRepeated() {
    scenes(s -> {
      String queue = s.cluster.keyOf(s.a, "queue");
      String working = s.cluster.keyOf(s.b, "working");
      s.done(s.a, "RPUSH " + queue + " first second");
      s.afterNext(s.b, ForwardMessages.ForwardBatchReply.class, s.a::crash);
      Answer moved = s.await(s.begin(s.c, "RPOPLPUSH " + queue + " " + working));
      assertThat(moved.outcome()).isEqualTo(Answer.Outcome.UNKNOWN);
      s.cluster.heal();
      assertThat(s.done(s.c, "LRANGE " + queue + " 0 -1")).isEqualTo("first, second");
      assertThat(s.done(s.c, "LRANGE " + working + " 0 -1")).isEmpty();
    });
  }

  @Test
  void failedMoveWithinASlotDoesNotComeBackInItsSourceAlone() {
    scenes(s -> {
      String tag = s.cluster.keyOf(s.a, "jobs");
      s.done(s.a, "RPUSH " + tag + "queue job");
      s.done(s.a, "RPUSH " + tag + "working earlier");
      s.cutOff(s.a);
      assertThat(s.await(s.begin(s.a, "RPOPLPUSH " + tag + "queue " + tag + "working")).isDone())
          .isFalse();
      assertThat(s.done(s.b, "LPOP " + tag + "working")).isEqualTo("earlier");
      s.cluster.heal();
      assertThat(s.done(s.c, "LRANGE " + tag + "queue 0 -1")).isEqualTo("job");
    });
  }

  @Test
  void transactionWithoutAMajorityChangesNoKey() {
    scenes(s -> {
      String tag = s.cluster.keyOf(s.a, "jobs");
      s.done(s.a, "SADD " + tag + "queue job");
      s.cutOff(s.a);
      Answer failed =
          s.await(
              s.begin(
                  s.a,
                  "MULTI",
                  "SREM " + tag + "queue job",
                  "SADD " + tag + "working job",
                  "EXEC"));
      assertThat(failed.outcome()).isEqualTo(Answer.Outcome.UNKNOWN); // its record was sent
      s.done(s.b, "SADD " + tag + "working other");
      s.cluster.heal();
      assertThat(s.done(s.c, "SMEMBERS " + tag + "queue")).isEqualTo("job");
      assertThat(s.done(s.c, "SMEMBERS " + tag + "working")).isEqualTo("other");
    });
  }

  @Test
  void removedMemberDoesNotReturnWithTheFirstAttemptOfItsWrite() {
    scenes(s -> {
      String set = s.cluster.keyOf(s.a, "set");
      s.done(s.a, "SADD " + set + " a b c d e f");
      s.cutOff(s.a);
      assertThat(s.await(s.begin(s.a, "SADD " + set + " x")).outcome())
          .isEqualTo(Answer.Outcome.UNKNOWN);
      s.done(s.b, "SADD " + set + " x");
      s.done(s.b, "SREM " + set + " x");
      s.cluster.heal();
      assertThat(s.done(s.a, "SISMEMBER " + set + " x")).isEqualTo("0");
    });
  }

  @Test
  void deletionOfSeveralKeysCoversTheFirstAttemptOfAWrite() {
    scenes(s -> {
      String key = s.cluster.keyOf(s.a, "session");
      s.cutOff(s.a);
      assertThat(s.await(s.begin(s.a, "SET " + key + " v")).outcome())
          .isEqualTo(Answer.Outcome.UNKNOWN);
      s.done(s.b, "SET " + key + " v");
      assertThat(s.done(s.c, "DEL " + key + " other")).isEqualTo("1");
      s.cluster.heal();
      assertThat(s.done(s.a, "GET " + key)).isEqualTo(Answer.NIL);
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"SREM %s a", "MULTI;GET %sv;SET %<sv new;EXEC"})
  void commandWhoseReplyWasLostDoesNotAnswerForItsRetry(String lines) {
    scenes(s -> {
      String key = s.cluster.keyOf(s.a, "k");
      s.done(s.a, "SADD " + key + " a b");
      s.pass(10);
      s.afterNext(s.b, WriteMessages.BatchReply.class, () -> s.cutOff(s.a));
      Duration far = Duration.ofMillis(20);
      s.cluster.network.setQuality(s.a.machine, s.c.machine, new LinkQuality(far, far, 0, 0));
      assertThat(s.await(s.begin(s.c, lines.formatted(key).split(";"))).outcome())
          .isEqualTo(Answer.Outcome.UNKNOWN);
    });
  }

  /** The first attempt stores two members, and the retry would count three. */
  @Test
  void storeCommandIsNotRepeatedWithOtherSources() {
    scenes(s -> {
      String key = s.cluster.keyOf(s.a, "k");
      String store = "SUNIONSTORE %starget %ssource".formatted(key, key);
      s.done(s.a, "SADD " + key + "source a b");
      s.pass(10);
      s.afterNext(
          s.a, WriteMessages.Batch.class, () -> s.cluster.network.cut(s.a.machine, s.c.machine));
      CompletableFuture<Answer> repeated = s.begin(s.c, store);
      s.pass(50);
      assertThat(s.done(s.a, "SCARD " + key + "target")).isEqualTo("2");
      s.done(s.a, "SADD " + key + "source c");
      s.done(s.a, store);
      assertThat(s.await(repeated).outcome()).isEqualTo(Answer.Outcome.UNKNOWN);
    });
  }

  @Test
  void deletionBehindAFailedWriteDeletesNothing() {
    scenes(s -> {
      String tag = s.cluster.keyOf(s.a, "k");
      s.done(s.a, "MSET " + tag + "one v " + tag + "other v");
      s.cutOff(s.a);
      CompletableFuture<Answer> first = s.begin(s.a, "DEL " + tag + "one");
      Answer both = s.await(s.begin(s.a, "DEL " + tag + "one " + tag + "other"));
      assertThat(s.await(first).outcome()).isEqualTo(Answer.Outcome.UNKNOWN);
      assertThat(both.outcome()).isEqualTo(Answer.Outcome.UNKNOWN);
      s.cluster.heal();
      assertThat(s.done(s.a, "GET " + tag + "other")).isEqualTo("v");
    });
  }

  @Test
  void moveTakesNothingThatHasNoMajority() {
    scenes(s -> {
      String queue = s.cluster.keyOf(s.a, "queue");
      s.cutOff(s.a);
      CompletableFuture<Answer> push = s.begin(s.a, "RPUSH " + queue + " job");
      String working = s.cluster.keyOf(s.a, "working");
      Answer moved = s.await(s.begin(s.a, "RPOPLPUSH " + queue + " " + working));
      assertThat(moved.outcome()).isEqualTo(Answer.Outcome.UNKNOWN);
      assertThat(s.await(push).outcome()).isEqualTo(Answer.Outcome.UNKNOWN);
      s.cluster.heal();
      assertThat(s.done(s.b, "LLEN " + working)).isEqualTo("0");
    });
  }

  @Test
  void moveToAnotherTypeChangesNothing() {
    scenes(s -> {
      String queue = s.cluster.keyOf(s.a, "queue");
      String string = s.cluster.keyOf(s.b, "string");
      s.done(s.a, "RPUSH " + queue + " job");
      s.done(s.a, "SET " + string + " v");
      assertThat(s.done(s.c, "RPOPLPUSH " + queue + " " + string)).startsWith("WRONGTYPE");
      assertThat(s.done(s.c, "RPOPLPUSH " + queue + " " + queue)).isEqualTo("job");
    });
  }

  @Test
  void workerFindsTheJobThatAPipelineHasStoredBeforeItsId() {
    scenes(s -> {
      String job = s.cluster.keyOf(s.b, "job");
      String queue = s.cluster.keyOf(s.a, "queue");
      Duration far = Duration.ofMillis(20);
      s.cluster.network.setQuality(s.a.machine, s.b.machine, new LinkQuality(far, far, 0, 0));
      CompletableFuture<Answer> taken = s.begin(s.c, "BLPOP " + queue + " 0");
      CompletableFuture<Answer> read = taken.thenCompose(_ -> s.begin(s.c, "GET " + job));
      s.await(s.begin(s.a, "SET " + job + " data", "RPUSH " + queue + " id"));

      assertThat(s.await(read).text()).isEqualTo("data");
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesOfAPipelineTakeEffectInTheirOrderWhenTheDiskIsSlow(boolean isForwarded) {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          Scene s = new Scene(simulation, 50);
          String tag = s.cluster.keyOf(s.a, "k");
          List<String> keys = IntStream.range(0, 20).mapToObj(i -> tag + i).toList();
          Predicate<String> isWritten =
              key -> s.a.applied(new Key(0, SimCommand.bytes(key))) != null;
          simulation.always(
              "no write has overtaken another",
              () -> keys.stream().dropWhile(isWritten).noneMatch(isWritten));
          s.await(
              s.begin(
                  isForwarded ? s.b : s.a,
                  keys.stream().map(key -> "SET " + key + " v").toArray(String[]::new)));
          assertThat(keys).allMatch(isWritten);
        });
  }
}
