package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.HOP_MILLIS;
import static dev.rondo.server.simulation.CommitScene.scenes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.entry.Entry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A step of a commit fails, and what it has left on some replica comes back later. */
final class CommitRemainsSimulationTest {
  /** Longer than any request waits. */
  private static final int NEVER_MILLIS = 5000;

  @Test
  void failedIntentReturnsBeforeOrAfterTheNextWrite() {
    scenes(s -> {
      for (boolean isWrittenMeanwhile : List.of(false, true)) {
        String x = s.keyOf(s.a);
        String y = s.keyOf(s.b);
        s.reply(s.a, "MSET %s 1 %s 1", x, y);
        s.pass(200);
        s.delay(s.b, s.c, NEVER_MILLIS);
        var _ = s.begin(s.a, "MSET %s 2 %s 2".formatted(x, y));

        s.until("the write intent", () -> s.hasIntent(s.b, y));
        s.cutOff(s.b);
        s.a.crash();
        s.a.start();
        s.pass(4000);
        if (isWrittenMeanwhile) {
          assertThat(s.reply(s.c, "INCRBY %s 10", y)).isEqualTo("11");
        }
        assertThat(s.hasIntent(s.b, y)).isTrue();
        s.endFaults();
        assertThat(s.reply(s.b, "MGET %s %s", x, y))
            .isEqualTo(isWrittenMeanwhile ? "1, 11" : "1, 1");
        s.checkNoIntentStays();
      }
    });
  }

  /** The third replica has the first leaseholder's push, or has not. */
  @Test
  void effectsThatTwoLeaseholdersApplyCountOnce() {
    scenes(s -> {
      for (int size : List.of(1, 1000)) {
        for (int toThirdMillis : List.of(HOP_MILLIS, NEVER_MILLIS)) {
          String list = s.keyOf(s.b);
          s.reply(s.b, "RPUSH " + list + (" " + "e".repeat(100)).repeat(size));
          s.untilCommitted(
              s.a, "MULTI; SET %s 1; LPUSH %s job; EXEC".formatted(s.keyOf(s.a), list));
          s.delay(s.b, s.a, NEVER_MILLIS);
          s.delay(s.b, s.c, toThirdMillis);
          s.until("the push", () -> !s.hasIntent(s.b, list));
          s.pass(HOP_MILLIS + 1);
          s.cutOff(s.b);
          s.pass(3000);
          assertThat(s.reply(s.a, "LLEN %s", list)).isEqualTo("" + (size + 1));
          s.endFaults();
          s.checkNoIntentStays();
          assertThat(s.reply(s.b, "LLEN %s", list)).isEqualTo("" + (size + 1));
        }
      }
    });
  }

  /** Only the executor has the commit, and its next one goes to the same transaction table. */
  @Test
  void commitWithoutAMajorityIsWholeOrNothing() {
    scenes(s -> {
      for (int cutMillis : List.of(50, 400, 3000)) {
        String x = s.keyOf(s.a);
        String y = s.keyOf(s.b);
        Traffic traffic = new Traffic(s.cluster);
        s.pass(200);
        int rows = s.tableRows();
        traffic.begin(s.a, "MULTI; INCRBY %s 1; INCRBY %s 1; EXEC".formatted(x, y));
        s.until("the commit", () -> s.tableRows() > rows);
        s.cutOff(s.a);
        s.pass(cutMillis);
        traffic.begin(s.a, "MSET %snext 1 %snext 1".formatted(x, y));
        s.endFaults();
        s.simulation.runUntil("both end", Duration.ofSeconds(10), traffic::hasEnded);
        assertThat(traffic.ask("MGET %s %s".formatted(x, y))).isIn("1, 1", "(nil), (nil)");
        traffic.checkIsAsOnOneServerThatFails();
      }
    });
  }

  @Test
  void intentOnAnOldDiskBringsNoOldValueBack() {
    scenes(s -> {
      String kept = s.keyOf(s.b);
      String deleted = s.keyOf(s.b);
      s.reply(s.b, "MSET %s 1 %s 1", kept, deleted);
      s.untilCommitted(s.a, "MSET %s 2 %s 2 %s 2".formatted(s.lateKey(), kept, deleted));
      s.restartAll();
      assertThat(s.hasIntent(s.b, deleted)).isTrue();
      Runnable restore = s.b.disk.snapshot();
      assertThat(s.reply(s.c, "MGET %s %s", kept, deleted)).isEqualTo("2, 2");
      s.reply(s.c, "DEL %s", deleted);
      s.awaitEmptyTables();
      s.pass(FaultInjector.SETTLE_AGE_MILLIS + 500);
      s.cluster.repair();
      s.simulation.runUntil(
          "the tombstone is purged",
          Duration.ofSeconds(10),
          () -> s.c.applied(CommitScene.key(deleted)) == null);
      s.b.crash();
      restore.run();
      s.endFaults();
      assertThat(s.reply(s.b, "MGET %s %s", kept, deleted)).isEqualTo("2, (nil)");
      s.checkNoIntentStays();
    });
  }

  /** The third replica lags, so the write intent has a bare majority. */
  @Test
  void intentOutlivesThePowerFailureOfOneMachine() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.b);
      s.delay(s.b, s.c, NEVER_MILLIS);
      s.untilCommitted(s.a, "MSET %s 1 %s 1".formatted(x, y));
      assertThat(s.hasIntent(s.c, y)).isFalse();
      s.b.losePower();
      s.a.crash();
      s.b.start();
      s.pass(3000);
      s.endFaults();
      assertThat(s.reply(s.c, "MGET %s %s", x, y)).isEqualTo("1, 1");
      s.checkNoIntentStays();
    });
  }

  /**
   * An aborted attempt closes the transaction table's earlier ids, also for an executor whose clock
   * lags.
   */
  @Test
  void clocksThatJumpChangeNoOutcome() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.b);
      String both = "MULTI; INCRBY %s 1; INCRBY %s 1; EXEC".formatted(x, y);
      long count = 0;
      for (long millis : List.of(20L, -40L, 7_200_000L, -14_400_000L)) {
        CompletableFuture<Answer> late = s.begin(s.a, both);
        s.until("the write intent", () -> s.hasIntent(s.b, y));
        s.a.pause();
        s.pass(10);
        assertThat(s.reply(s.b, "INCRBY %s 0", y)).isEqualTo("" + count);
        s.a.machine.jumpWallClock(Duration.ofMillis(millis));
        s.a.resume();
        count++;
        assertThat(s.await(late).text()).isEqualTo(count + ", " + count);
        s.pass(2000);
        count++;
        assertThat(s.reply(s.c, both)).isEqualTo(count + ", " + count);
        s.pass(200);
      }
    });
  }

  /** Otherwise the write of the source could fail, and its copy stay. */
  @Test
  void copyLeavesItsNodeOnlyBehindItsSource() {
    scenes(s -> {
      String source = s.keyOf(s.b);
      String copy = source + "copy";
      s.reply(s.b, "SADD %s old", source);
      s.reply(s.b, "DEL %s", copy);
      s.delay(s.b, s.a, 60);
      s.delay(s.b, s.c, 60);
      CompletableFuture<Answer> added = s.begin(s.b, "SADD " + source + " new");
      s.pass(1);
      CompletableFuture<Answer> copied = s.begin(s.b, "SUNIONSTORE " + copy + " " + source);
      Predicate<SimMember> hasCopy =
          member -> {
            Entry row = member.applied(CommitScene.key(copy));
            return row != null && !row.isTombstone();
          };
      s.until("a second copy", () -> hasCopy.test(s.a) || hasCopy.test(s.c));
      assertThat(copied).isNotDone();
      assertThat((hasCopy.test(s.a) ? s.a : s.c).applied(CommitScene.key(source)))
          .extracting(Entry::version)
          .isEqualTo(s.b.applied(CommitScene.key(source)).version());
      assertThat(s.await(added).text()).isEqualTo("1");
      assertThat(s.await(copied).text()).isEqualTo("2");
    });
  }
}
