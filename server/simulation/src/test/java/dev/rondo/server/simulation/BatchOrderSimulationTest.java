package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.HOP_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.placement.lease.Leases;
import dev.rondo.cluster.simulation.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The moments in which a batch could lose its order: under locks, and when it is retried. */
final class BatchOrderSimulationTest {
  private static List<CompletableFuture<Answer>> pipeline(SimMember at, String... lines) {
    SimConnection client = at.connect(Witness.NONE, Level.Named.QUORUM);
    List<CompletableFuture<Answer>> answers = new ArrayList<>();
    client.together(() ->
        Stream.of(lines)
            .forEach(line -> {
              CompletableFuture<Answer> answer = new CompletableFuture<>();
              answers.add(answer);
              client.send(List.of(line), answer::complete);
            }));
    return answers;
  }

  /** Keys of B, A and C, and a batch of A that has locked them to change them from 0 to 1. */
  private record Locked(String data, String flag, List<CompletableFuture<Answer>> answers) {
    static Locked in(CommitScene scene) {
      String data = scene.keyOf(scene.b);
      String flag = scene.keyOf(scene.a);
      String last = scene.keyOf(scene.c);
      return in(scene, data, flag, last, "SET " + last + " 1");
    }

    static Locked in(CommitScene scene, String data, String flag, String last, String ofLast) {
      pipeline(scene.a, "SET " + data + " 0", "SET " + flag + " 0", "SET " + last + " 0")
          .forEach(scene::await);
      scene.pass(100);
      Locked locked =
          new Locked(
              data, flag, pipeline(scene.a, "SET " + data + " 1", "SET " + flag + " 1", ofLast));
      scene.pass(HOP_MILLIS + 2);
      return locked;
    }
  }

  @Test
  void hedgedReadSeesNoLaterWriteWithoutAnEarlierOne() {
    CommitScene.scenes(scene -> {
      Locked batch = Locked.in(scene);
      scene.delay(scene.a, scene.b, 90);
      scene.pass(3 * HOP_MILLIS);

      CompletableFuture<Answer> flag =
          scene.begin(scene.a.connect(Witness.NONE, Level.Named.ONE), "GET " + batch.flag);
      scene.until("the flag", flag::isDone);
      var hedged = scene.begin(scene.c, "GET " + batch.data);
      var atAll = scene.begin(scene.c.connect(Witness.NONE, Level.Named.ALL), "GET " + batch.data);

      assertThat(flag.join().text()).isEqualTo("1");
      assertThat(Stream.of(hedged, atAll).map(scene::await).map(Answer::text)).containsOnly("1");
      assertThat(batch.answers.stream().map(scene::await)).allMatch(Answer::isDone);
    });
  }

  @Test
  void batchesWaitForAContendedKeyInsteadOfGivingWay() {
    CommitScene.scenes(scene -> {
      String counter = scene.keyOf(scene.c);
      List<SimMember> nodes = List.of(scene.a, scene.b);
      for (int round = 0; round < 8; round++) {
        nodes.stream()
            .flatMap(at ->
                pipeline(
                    at,
                    "INCR " + counter,
                    "INCR " + scene.keyOf(scene.a),
                    "INCR " + scene.keyOf(scene.b))
                    .stream())
            .toList()
            .forEach(scene::await);
      }

      assertThat(scene.reply(scene.c, "GET %s", counter)).isEqualTo("16");
      assertThat(nodes.stream().mapToLong(at -> at.node().keyspace().counts().conflicts()).sum())
          .isBetween(1L, 2L);
    });
  }

  @Test
  void stoppingNodeKeepsTheLeaseOfALockedKeyUntilItsCommandHasRun() {
    CommitScene.scenes(scene -> {
      Locked batch = Locked.in(scene);
      scene.delay(scene.a, scene.b, 200);
      Leases leases = scene.b.node().leases();

      scene.b.node().announceStop();
      scene.until("the return of the other leases", () -> leases.count() <= 1);

      assertThat(batch.answers.getFirst()).isNotDone();
      assertThat(leases.held(CommitScene.key(batch.data).slot())).isNotNull();
      assertThat(batch.answers.stream().map(scene::await)).allMatch(Answer::isDone);
      scene.until("the return of the last lease", () -> leases.count() == 0);
    });
  }

  /** The last key's lock is lost, too, so others may have seen its write. */
  @Test
  void commandWhoseLockWasLostDoesNotRun() {
    CommitScene.scenes(scene -> {
      Locked batch = Locked.in(scene);
      scene.delay(scene.a, scene.b, 90);
      scene.pass(6 * HOP_MILLIS);

      var _ = scene.b.node().leases().endTerms();
      var _ = scene.c.node().leases().endTerms();

      assertThat(scene.await(batch.answers.getFirst()).text()).startsWith("CLUSTERDOWN");
      assertThat(scene.reply(scene.c, "MGET %s %s", batch.data, batch.flag)).isEqualTo("0, 1");
    });
  }

  /** B crashes before its commands arrive, before it has sent its write, or before it replies. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void crashUnderLocksFailsNoReadOrIdempotentWrite(long hops) {
    CommitScene.scenes(scene -> {
      String data = scene.keyOf(scene.b);
      String flag = scene.keyOf(scene.a);
      String other = scene.keyOf(scene.b);
      Locked batch = Locked.in(scene, data, flag, other, "GET " + other);
      scene.pass(hops * HOP_MILLIS);

      scene.b.crash();

      assertThat(scene.reply(scene.c, "GET %s", flag)).isEqualTo("1");
      assertThat(scene.reply(scene.c, "GET %s", data)).isEqualTo("1");
      assertThat(batch.answers.stream().map(scene::await).map(Answer::text))
          .containsExactly("OK", "OK", "0");
    });
  }

  /** Only the last write of a crashed leaseholder has reached a replica. */
  @Test
  void writeIsNotRetriedOnceOthersCanSeeALaterOne() {
    CommitScene.scenes(
        5,
        scene -> {
          String data = scene.keyOf(scene.b);
          String last =
              Stream.generate(() -> scene.keyOf(scene.b))
                  .filter(key -> !scene.replicas(data).containsAll(scene.replicas(key)))
                  .findFirst()
                  .orElseThrow();
          Locked batch = Locked.in(scene, data, scene.keyOf(scene.a), last, "SET " + last + " 1");
          scene.pass(HOP_MILLIS);
          scene.replicas(data).stream()
              .filter(replica -> replica != scene.b)
              .forEach(
                  replica -> scene.cluster.network.cutOneWay(scene.b.machine, replica.machine));
          scene.pass(4 * HOP_MILLIS);

          scene.b.crash();

          assertThat(scene.await(batch.answers.getFirst()).text()).startsWith("TIMEOUT");
          assertThat(scene.await(batch.answers.getLast()).text()).isEqualTo("OK");
          assertThat(scene.reply(scene.a, "MGET %s %s", data, last)).isEqualTo("0, 1");
        });
  }

  /** The leader's third replica gets the record, and the client's node no answer. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retriedBatchShowsNothingThatFollowsItsWrites(boolean isReadKeyChanged) {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 3).gathered(true).fixedShares().formed();
          simulation.runFor(Duration.ofSeconds(2));
          SimMember leader =
              cluster.member((int) cluster.member(0).node().state().leader().actor() - 1);
          List<SimMember> others = cluster.members.stream().filter(each -> each != leader).toList();
          cluster.ask(leader, "MSET data 0 session s");
          simulation.runFor(Duration.ofMillis(100));
          cluster.network.cutOneWay(leader.machine, others.get(0).machine);

          var answers =
              pipeline(
                  others.get(0), "GET data", "GET session", "EXPIRE session 600", "SET done 1");
          simulation.runFor(Duration.ofMillis(40));
          assertThat(cluster.ask(others.get(1), "GET done").text()).isEqualTo("1");
          cluster.ask(others.get(1), isReadKeyChanged ? "SET data 1" : "GET data");
          leader.crash();
          simulation.runUntil("the answers", Duration.ofSeconds(10), answers.getLast()::isDone);

          List<String> replies = answers.stream().map(answer -> answer.join().text()).toList();
          if (isReadKeyChanged) {
            assertThat(replies).allMatch(reply -> reply.startsWith("TIMEOUT"));
          } else {
            assertThat(replies).containsExactly("0", "s", "1", "OK");
          }
        });
  }
}
