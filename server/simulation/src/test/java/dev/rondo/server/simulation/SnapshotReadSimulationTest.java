package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.key;
import static dev.rondo.server.simulation.CommitScene.scenes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.storage.entry.Entry;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A reader of several nodes skips its validation only if its rows show one moment. */
final class SnapshotReadSimulationTest {
  @Test
  void readerValidatesRowsThatAreYoungerThanTheRead() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 3, 3);
          String x = s.keyOf(s.c);
          String y = s.keyOf(s.b);
          s.evenLinks(1);
          s.delay(s.c, s.b, 15);
          s.reply(s.c, "MSET %s 0 %s 0", x, y);
          for (int i = 0; i < 200; i++) { // C learns the latency of B, and stops hedging
            assertThat(s.reply(s.c, "MGET %s %s", x, y)).isEqualTo("0, 0");
          }
          Traffic traffic = new Traffic(s.cluster);
          Exchange read = traffic.begin(s.c, "MGET " + x + " " + y);
          s.pass(2);
          s.until("the write of x", traffic.begin(s.c, "SET " + x + " 1")::hasEnded);
          traffic.begin(s.b, "SET " + y + " 1");
          s.until("all replies", traffic::hasEnded);
          assertThat(read.answer().text()).isEqualTo("1, 1");
        });
  }

  @Test
  void readerOfSeveralKeysShowsNoWriteWithoutAMajority() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.a);
      s.reply(s.a, "MSET %s 1 %s 1", x, y);
      s.pass(100);
      s.cutOff(s.a);
      var write = s.begin(s.a, "SET " + x + " 2");
      s.until("the write", () -> write.isDone() || isValue(s.a.applied(key(x)), "2"));
      s.pass(20); // so that the row is older than the read

      assertThat(s.await(s.begin(s.a, "MGET " + x + " " + y)).isDone()).isFalse();
    });
  }

  @Test
  void readerOfSeveralKeysWritesBackARowOfAnEarlierTerm() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.a);
      s.reply(s.a, "MSET %s 1 %s 1", x, y);
      s.pass(100);
      s.cutOff(s.a);
      var write = s.begin(s.a, "SET " + x + " 2");
      s.until("the write", () -> write.isDone() || isValue(s.a.applied(key(x)), "2"));
      s.pass(3000);
      assertThat(s.reply(s.b, "MGET %s %s", x, y)).isEqualTo("1, 1");

      s.endFaults();
      s.cluster.repair();

      assertThat(s.reply(s.b, "MGET %s %s", x, y)).isEqualTo("1, 1");
    });
  }

  private static boolean isValue(Entry row, String value) {
    return Arrays.equals(row.stringValue(), SimCommand.bytes(value));
  }

  @Test
  void readerWhoseClockIsBehindShowsNoKeyThatHasExpiredAtItsLeaseholder() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 3, 3);
          String x = s.keyOf(s.b);
          String y = s.keyOf(s.c);
          s.evenLinks(1);
          s.reply(s.c, "SET %s 0", y);
          s.pass(1000);
          s.reply(s.b, "SET %s 0 PX 310", x);
          s.pass(200);
          s.b.machine.setClockRate(1.3);
          s.until("the expiry", () -> s.reply(s.b, "GET %s", x).equals(Answer.NIL));
          assertThat(s.reply(s.c, "MGET %s %s", x, y)).isEqualTo(Answer.NIL + ", 0");
        });
  }

  @Test
  void readsAreSnapshotsThroughFailovers() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 3, 3);
          String x = s.keyOf(s.a);
          String y = s.keyOf(s.b);
          s.evenLinks(1);
          s.delay(s.c, s.b, 15);
          Traffic traffic =
              new Traffic(s.cluster)
                  .start(
                      1,
                      List.of("SET " + x + " $", "SET " + y + " $", "MSET " + x + " $ " + y + " $"),
                      Duration.ofMillis(60),
                      CommitScene.FAILOVERS)
                  .start(
                      3,
                      List.of("MGET " + x + " " + y),
                      Duration.ofMillis(30),
                      CommitScene.FAILOVERS);
          s.failOverTwice();
          traffic.checkIsAsOnOneServerThatFails();
        });
  }
}
