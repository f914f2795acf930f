package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.Seeds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** A transaction is answered before its effects are applied, and its client still reads them. */
final class OwnCommitSimulationTest {
  private static final List<String> WRITES =
      List.of("MSET %s 1 %s 1", "MULTI; INCR %s; INCR %s; EXEC");

  /**
   * Runs a test with writes of two new keys, at their executor and forwarded. With one of the
   * seeds, nodes defer records as if they were busy.
   */
  private static void afterEachWrite(BiConsumer<CommitScene, Write> test) {
    Seeds.run(
        Seeds.count(2, 2),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 3, 3);
          s.evenLinks(2);
          for (String format : WRITES) {
            for (SimMember at : List.of(s.a, s.c)) {
              String y = s.keyOf(s.b);
              test.accept(s, new Write(at, format.formatted(s.keyOf(s.a), y), y));
              assertThat(s.reply(at, "FLUSHDB")).isEqualTo("OK");
              s.pass(200);
            }
          }
        });
  }

  /**
   * @param y the key that the executor does not hold
   */
  private record Write(SimMember at, String line, String y) {
    SimConnection connect() {
      return at.connect(Witness.NONE, Level.Named.QUORUM);
    }
  }

  @Test
  void nextCommandOfTheConnectionSeesTheEffects() {
    for (String check :
        List.of(
            "GET <y=1",
            "AT ONE GET <y=1",
            "AT ONE INCR <y=2",
            "DBSIZE=2",
            "KEYS <y=<y",
            "SCAN 0 MATCH <y COUNT 100000=0, <y")) {
      afterEachWrite((s, write) -> {
        String[] parts = check.replace("<y", write.y).split("=", 2);
        Answer answer = s.await(s.begin(write.connect(), write.line + "; " + parts[0]));
        assertThat(answer.text()).as("%s after %s", parts[0], write).isEqualTo(parts[1]);
      });
    }
  }

  @Test
  void countOfAnotherConnectionOfTheNodeSeesTheEffects() {
    afterEachWrite((s, write) -> {
      CompletableFuture<Answer> count =
          s.begin(write.at, write.line).thenCompose(_ -> s.begin(write.at, "DBSIZE"));
      assertThat(s.await(count).text()).as("%s", write).isEqualTo("2");
    });
  }

  @Test
  void flushAfterTheReplyLeavesNothing() {
    afterEachWrite((s, write) -> {
      s.await(s.begin(write.at, write.line).thenCompose(_ -> s.begin(s.b, "FLUSHDB")));
      s.pass(200);
      assertThat(s.cluster.members).allMatch(node -> s.reply(node, "DBSIZE").equals("0"));
    });
  }

  /** A node sends invalidations when its own copy changes. */
  @Test
  void onlyAClientWithTrackingIsAnsweredAfterItsNodeHasTheEffects() {
    for (boolean tracks : List.of(false, true)) {
      afterEachWrite((s, write) -> {
        SimConnection client = write.connect();
        if (tracks) {
          client.track();
        }
        CompletableFuture<Boolean> hasEffect =
            s.begin(client, write.line)
                .thenApply(_ -> write.at.applied(CommitScene.key(write.y)))
                .thenApply(row -> row != null && !row.isTombstone());
        s.until("the reply", hasEffect::isDone);
        if (tracks || write.at == s.a) {
          assertThat(hasEffect.join()).as("%s", write).isEqualTo(tracks);
        }
      });
    }
  }

  @Test
  void blockingPopFindsTheOwnPush() {
    afterEachWrite((s, write) -> {
      String push = "MULTI; INCR %s; RPUSH %s job; EXEC".formatted(s.keyOf(s.a), write.y);
      assertThat(s.await(s.begin(write.at, push + "; BLPOP " + write.y + " 0.001")).text())
          .endsWith("job");
    });
  }

  /** The request that applies the effects is lost, and only the transaction record has them. */
  @Test
  void acknowledgedTransactionOutlivesItsExecutor() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 3, 3);
          String x = s.keyOf(s.a);
          String y = s.keyOf(s.b);
          SimConnection client = s.c.connect(Witness.NONE, Level.Named.QUORUM);
          CompletableFuture<Answer> written = s.begin(client, "MSET %s 1 %s 1".formatted(x, y));
          s.until("the commit", () -> s.tableRows() > 0);
          s.cluster.network.cut(s.a.machine, s.b.machine);
          assertThat(s.await(written).text()).isEqualTo("OK");
          s.a.vanish();
          assertThat(s.hasIntent(s.b, y)).isTrue();
          assertThat(s.await(s.begin(client, "MGET %s %s".formatted(x, y))).text())
              .isEqualTo("1, 1");
        });
  }
}
