package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.HOP_MILLIS;
import static dev.rondo.server.simulation.CommitScene.scenes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.storage.Effort;
import dev.rondo.storage.entry.Entry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each known way in which the commit of {@code cluster/TRANSACTIONS.md} could go wrong. */
final class CommitSimulationTest {

  // One order.

  /** A script has no locks, so plain writes come between its reads and its write intents. */
  @Test
  void validationAndIntentsNoticeWritesAfterTheRead() {
    scenes(s -> {
      for (boolean isOnlyRead : List.of(true, false)) {
        String x = s.keyOf(s.b);
        String r = s.keyOf(s.c);
        String y = s.keyOf(s.b);
        Traffic traffic = new Traffic(s.cluster);
        traffic.ask("MSET %s 0 %s 0 %s0 0".formatted(x, r, y));
        s.delay(s.a, s.b, 100);
        traffic.begin(s.a, "SCRIPTPAY %s %s %s 10".formatted(x, r, y));
        s.pass(120);
        traffic.begin(s.c, "SET %s 1".formatted(isOnlyRead ? r : x));
        s.pass(50);
        traffic.begin(s.b, "GET " + x);
        s.simulation.runUntil("all end", Duration.ofSeconds(2), traffic::hasEnded);
        traffic.ask("MGET %s %s0 %<s1".formatted(x, y));
        traffic.checkIsAsOnOneServer();
      }
    });
  }

  /** If r were validated early, the payment would be before the SET, and after the later GET. */
  @Test
  void keysAreValidatedOnlyAfterAllIntents() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.b);
      String r = s.keyOf(s.c);
      s.delay(s.a, s.b, 150);
      CompletableFuture<Answer> paid = s.begin(s.a, "SCRIPTPAY %s %s %s 10".formatted(x, r, y));
      s.untilIntent(x);
      s.pass(4 * HOP_MILLIS);
      assertThat(s.reply(s.c, "SET %s 1", r)).isEqualTo("OK");
      assertThat(s.reply(s.b, "GET %s0", y)).isEqualTo(Answer.NIL);
      assertThat(s.await(paid).text()).isEqualTo("10");
      assertThat(s.reply(s.b, "MGET %s0 %<s1", y)).isEqualTo("(nil), 10");
    });
  }

  /** Each reads what the other changes, and both have their intents before they validate. */
  @Test
  void validationFailsAtAnIntent() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String r = s.keyOf(s.b);
      String y = s.keyOf(s.c);
      String z = s.keyOf(s.c);
      Traffic traffic = new Traffic(s.cluster);
      traffic.ask("MSET %s 0 %s 0".formatted(x, r));
      traffic.begin(s.a, "SCRIPTPAY %s %s %s 1".formatted(x, r, y));
      traffic.begin(s.b, "SCRIPTPAY %s %s %s 1".formatted(r, x, z));
      s.simulation.runUntil("both end", Duration.ofSeconds(1), traffic::hasEnded);
      assertThat(traffic.ask("MGET %s0 %s0".formatted(y, z))).isIn("1, (nil)", "(nil), 1");
      traffic.checkIsAsOnOneServer();
    });
  }

  @Test
  void busyKeysStarveNeitherTransactionsNorReaders() {
    scenes(s -> {
      String many = String.join(" ", SimClient.keys("k", 100));
      Traffic traffic = new Traffic(s.cluster);
      Duration thinking = Duration.ofMillis(10);
      Duration duration = Duration.ofMillis(Effort.of(1000, 2000));
      List<String> writes = SimClient.keys("k", 100).stream().map("SET %s $"::formatted).toList();
      List<String> payments =
          List.of("PAY a0 a1 a 1", "SCRIPTPAY a1 a0 a 1", "SCRIPTPAY a2 a1 a 1", "INCRBY a0 0");
      traffic.start(10, writes, thinking, duration);
      traffic.start(1, List.of("MGET " + many), thinking, duration);
      traffic.start(12, payments, thinking, duration);
      s.pass(duration.toMillis());
      s.simulation.runUntil("all end", Duration.ofSeconds(3), traffic::hasEnded);
      traffic.checkNoneFailed();
      assertThat(
              Stream.of(traffic.ask("MGET a0 a1 a2").split(", ")).mapToLong(Long::parseLong).sum())
          .isZero();
    });
  }

  // One decision.

  @Test
  void commitIsRefusedAfterItsIntentsWereResolved() {
    scenes(s -> {
      String x = s.keyOf(s.b);
      String y = s.keyOf(s.c);
      CompletableFuture<Answer> late =
          s.begin(s.a, "MSET %s 1 %s 1 %s 1".formatted(x, y, s.keyOf(s.a)));
      s.untilIntent(x);
      s.a.pause();
      s.pass(10);
      assertThat(s.reply(s.b, "MGET %s %s", x, y)).isEqualTo("(nil), (nil)");
      s.a.resume();
      assertThat(s.await(late).text()).isEqualTo("OK");
      assertThat(s.reply(s.b, "MGET %s %s", x, y)).isEqualTo("1, 1");
    });
  }

  /**
   * The answer to the commit is lost, and the record has left the transaction table when the
   * executor asks.
   */
  @Test
  void finishedTransactionIsNotTakenForAnAbortedOne() {
    scenes(s -> {
      String x = s.keyOf(s.b);
      String y = s.keyOf(s.c);
      CompletableFuture<Answer> paid =
          s.untilCommitted(s.a, "SCRIPTPAY %s r %s 10".formatted(x, y)).getFirst();
      s.a.pause();
      s.cutOff(s.a);
      assertThat(s.reply(s.b, "MGET %s %s0", x, y)).isEqualTo("-10, 10");
      s.awaitEmptyTables();
      s.endFaults();
      assertThat(s.await(paid).outcome()).isEqualTo(Answer.Outcome.UNKNOWN);
      assertThat(s.reply(s.b, "MGET %s %s0", x, y)).isEqualTo("-10, 10");
    });
  }

  @Test
  void onlyKeysWithIntentsAreRefusedWhileTheirRecordHasNoMajority() {
    scenes(
        5,
        s -> {
          String x = s.keyOf(s.a);
          SimMember second = s.replicas(x).get(1);
          String y =
              SimClient.keys("y", 100).stream()
                  .map("{%s}"::formatted)
                  .filter(key ->
                      s.replicas(key).stream().filter(List.of(s.a, second)::contains).count() < 2)
                  .filter(key -> !List.of(s.a, second).contains(s.replicas(key).get(0)))
                  .findFirst()
                  .orElseThrow();
          SimMember leaseholder = s.replicas(y).get(0);
          s.untilCommitted(s.a, "MSET %s 1 %s 1".formatted(x, y));
          s.a.crash();
          second.crash();
          assertThat(s.reply(leaseholder, "GET %s", y)).startsWith("CLUSTERDOWN");
          assertThat(s.reply(leaseholder, "SET %s 2", y)).startsWith("CLUSTERDOWN");
          assertThat(s.reply(leaseholder, "SET %sother 2", y)).isEqualTo("OK");
          s.endFaults();
          assertThat(s.reply(leaseholder, "MGET %s %s", x, y)).isEqualTo("1, 1");
        });
  }

  // All keys.

  @Test
  void waitingClientGetsTheItemOfADeadExecutor() {
    scenes(s -> {
      String queue = s.keyOf(s.b);
      CompletableFuture<Answer> worker = s.begin(s.c, "BRPOP " + queue + " 0");
      s.untilCommitted(s.a, "MULTI; SET %s 1; LPUSH %s job; EXEC".formatted(s.keyOf(s.a), queue));
      s.a.vanish();
      s.pass(1600);
      assertThat(worker.getNow(Answer.BROKEN_OFF).text()).endsWith("job");
    });
  }

  /** No intent is left that would lead to the record. */
  @Test
  void finishedTransactionLeavesItsTableAfterARestart() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.b);
      s.untilCommitted(s.a, "MSET %s 1 %s 1".formatted(x, y));
      s.pass(10 * CommitScene.HOP_MILLIS);
      assertThat(s.cluster.members)
          .noneMatch(member -> s.hasIntent(member, x) || s.hasIntent(member, y));
      s.restartAll();
      s.awaitEmptyTables();
    });
  }

  @Test
  void transactionThatNobodyMeetsIsFinished() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.b);
      s.untilCommitted(s.a, "MSET %s 1 %s 1".formatted(x, y));
      s.restartAll();
      s.awaitEmptyTables();
      s.checkNoIntentStays();
      assertThat(s.cluster.copies(CommitScene.key(y))).noneMatch(Entry::isTombstone);
    });
  }

  /**
   * The replicas agree on a row with an intent, so only the intent keeps a reader from returning
   * it.
   */
  @Test
  void readersAndWritersWaitAtAnIntent() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.b);
      s.reply(s.b, "MSET %sown 1 %<sother 1 %<swritten 1", y);
      s.untilCommitted(s.a, "MSET %s 2 %sown 2 %<sother 2 %<swritten 2".formatted(x, y));
      s.delay(s.a, s.b, 200);
      s.pass(4 * HOP_MILLIS);
      assertThat(s.reply(s.a, "GET %s", x)).isEqualTo("2");
      CompletableFuture<Answer> own = s.begin(s.b, "GET " + y + "own");
      CompletableFuture<Answer> written = s.begin(s.b, "INCRBY " + y + "written 0");
      assertThat(s.reply(s.c, "GET %sother", y)).isEqualTo("2");
      assertThat(Stream.of(own, written).map(s::await)).map(Answer::text).containsOnly("2");
    });
  }

  /** The leaseholder has missed the intents, and finds them when it reads a majority. */
  @Test
  void newLeaseholderKeepsTheIntentsThatItHasMissed() {
    scenes(s -> {
      String read = s.keyOf(s.b);
      String written = s.keyOf(s.b);
      s.reply(s.b, "MSET %s 1 %s 1", read, written);
      Entry oldRead = s.b.applied(CommitScene.key(read));
      Entry oldWritten = s.b.applied(CommitScene.key(written));
      s.untilCommitted(
          s.a,
          "MSET %s 2 %s 2".formatted(s.lateKey(), read),
          "MSET %s 2 %s 2".formatted(s.lateKey(), written));
      s.restartAll();
      s.b.alter(CommitScene.key(read), oldRead);
      s.b.alter(CommitScene.key(written), oldWritten);
      s.b.node().leases().endTerms();
      CompletableFuture<Answer> set = s.begin(s.b, "SET " + written + " 3 GET");
      assertThat(s.reply(s.b, "GET %s", read)).isEqualTo("2");
      assertThat(s.await(set).text()).isEqualTo("2");
      s.awaitEmptyTables();
      assertThat(s.reply(s.c, "MGET %s %s", read, written)).isEqualTo("2, 3");
    });
  }

  @Test
  void tombstoneWithIntentIsNotPurged() {
    scenes(s -> {
      String x = s.lateKey();
      String y = s.keyOf(s.b);
      s.reply(s.b, "SET %sgone 1", y);
      s.reply(s.b, "DEL %sgone", y);
      s.reply(s.a, "SET %s 0", x);
      s.untilCommitted(s.a, "MSET %s 1 %s 1".formatted(x, y));
      s.restartAll();
      assertThat(s.hasIntent(s.b, y)).isTrue();
      s.pass(FaultInjector.SETTLE_AGE_MILLIS + 500);
      s.cluster.repair();
      s.simulation.runUntil(
          "another tombstone of the slot is purged",
          Duration.ofSeconds(10),
          () -> s.b.applied(CommitScene.key(y + "gone")) == null);
      assertThat(s.reply(s.c, "MGET %s %s", x, y)).isEqualTo("1, 1");
    });
  }

  @Test
  void intentsAndTablesMoveWithTheirSlots() {
    scenes(
        5,
        s -> {
          List<String> keys =
              IntStream.range(0, 20)
                  .mapToObj(i -> s.lateKey() + " " + s.keyOf(i % 2 == 0 ? s.c : s.b))
                  .toList();
          s.untilCommitted(
              s.a,
              keys.stream()
                  .map(two -> "MSET " + two.replace(" ", " 1 ") + " 1")
                  .toArray(String[]::new));
          s.restartAll();
          s.c.node().admin().leave(s.a.id(), RingAdmin.Veto.NONE);
          s.pass(1000);
          s.cluster.healAndFinishPlans();
          assertThat(s.cluster.left).contains(s.a);
          assertThat(keys).map(two -> s.reply(s.c, "MGET " + two)).containsOnly("1, 1");
        });
  }

  @Test
  void flushRemovesIntentsAndTheirEffects() {
    scenes(s -> {
      String x = s.lateKey();
      String y = s.keyOf(s.b);
      s.reply(s.a, "RPUSH %s old", x);
      s.untilCommitted(s.a, "MULTI; RPUSH %s new; SET %s 1; EXEC".formatted(x, y));
      s.restartAll();
      assertThat(s.reply(s.c, "FLUSHDB")).isEqualTo("OK");
      assertThat(s.reply(s.c, "MSET %snext 1 %snext 1", x, y)).isEqualTo("OK");
      s.awaitEmptyTables();
      assertThat(s.reply(s.c, "EXISTS %s %s", x, y)).isEqualTo("0");
      assertThat(s.reply(s.c, "EXISTS %snext %snext", x, y)).isEqualTo("2");
      s.checkNoIntentStays();
    });
  }

  /**
   * The new node has stored no flush time, but its intent on a missing key must not look flushed.
   */
  @Test
  void intentOfANodeThatJoinedAfterAFlushReachesTheReplicas() {
    scenes(s -> {
      assertThat(s.reply(s.a, "FLUSHDB")).isEqualTo("OK");
      SimMember joined = s.cluster.add();
      joined.start();
      s.endFaults();
      s.pass(2000);
      String x = s.keyOf(s.a);
      String y = s.keyOf(joined);
      s.untilCommitted(s.a, "MULTI; INCRBY %s -10; SET %s 10; EXEC".formatted(x, y));
      joined.vanish();
      s.pass(5000);

      assertThat(s.reply(s.c, "MGET %s %s", x, y)).isEqualTo("-10, 10");
    });
  }

  /** The target is missing before and after the flush, so its version does not show the flush. */
  @Test
  void flushBetweenTwoIntentsLeavesNothingOfTheTransaction() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.b);
      s.reply(s.a, "SET %s session", x);
      s.delay(s.a, s.b, 100);
      CompletableFuture<Answer> renamed = s.begin(s.a, "RENAME %s %s".formatted(x, y));
      s.untilIntent(x);
      // the flush overtakes the commit, as it does once it has waited too long
      s.a.node().keyspace().of(Level.Named.QUORUM).transactions().openCommits().end();

      assertThat(s.reply(s.c, "FLUSHDB")).isEqualTo("OK");

      assertThat(s.await(renamed).text()).isEqualTo("ERR no such key");
      assertThat(s.reply(s.c, "EXISTS %s %s", x, y)).isEqualTo("0");
    });
  }

  /** The leaseholder is alone, so it writes without a lease, and keeps the intents. */
  @Test
  void effectsSpareWeakWrites() {
    scenes(s -> {
      String y = s.keyOf(s.b);
      String large = "a b c d e f g h i j " + ".".repeat(17_000);
      s.reply(
          s.b,
          "MULTI; RPUSH %slist a; RPUSH %<stree %s; SADD %1$sdeleted a; SADD %1$sadded a; EXEC",
          y,
          large);
      s.untilCommitted(
          s.a,
          ("MULTI; SET %s 1; RPUSH %slist own; RPUSH %<stree own; DEL %<sdeleted; "
                  + "SADD %<sadded own; SADD %<snew own; SADD %<stype own; EXEC")
              .formatted(s.keyOf(s.a), y));
      s.cluster.members.forEach(s::cutOff);
      s.pass(6000);
      for (String weak :
          List.of(
              "RPUSH @list weak",
              "RPUSH @tree weak",
              "SADD @deleted weak",
              "DEL @added",
              "SADD @new weak",
              "SET @type weak")) {
        assertThat(s.cluster.ask(s.b, Level.Named.ONE, List.of(weak.replace("@", y))).isDone())
            .as(weak)
            .isTrue();
      }
      assertThat(s.hasIntent(s.b, y + "list")).isTrue();
      s.endFaults();
      assertThat(s.reply(s.c, "LRANGE %slist 0 -1", y)).isIn("a, own, weak", "a, weak, own");
      assertThat(s.reply(s.c, "LRANGE %stree 11 -1", y)).isIn("own, weak", "weak, own");
      assertThat(s.reply(s.c, "SMEMBERS %sdeleted", y)).isEqualTo("weak");
      assertThat(s.reply(s.c, "SMEMBERS %sadded", y)).isEqualTo("own");
      assertThat(s.reply(s.c, "SMEMBERS %snew", y)).isEqualTo("own, weak");
      s.checkNoIntentStays();
    });
  }

  // Expiry.

  /** The key is read in time, and another client sees that it has ended before the intent comes. */
  @Test
  void intentFailsAfterItsKeyHasExpired() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.b);
      s.reply(s.b, "SET %s 1 PX 220", y);
      s.delay(s.a, s.b, 150);
      CompletableFuture<Answer> renewed =
          s.begin(s.a, "MULTI; SET %s 1; PEXPIRE %s 900000; EXEC".formatted(x, y));
      s.pass(220);
      assertThat(s.reply(s.b, "GET %s", y)).isEqualTo(Answer.NIL);
      assertThat(s.await(renewed).text()).isEqualTo("OK, 0");
      assertThat(s.reply(s.b, "GET %s", y)).isEqualTo(Answer.NIL);
    });
  }

  /**
   * The key x gets its intent in time. But the transaction follows a read of y, and so the end of
   * x.
   */
  @Test
  void transactionFailsIfAKeyExpiresBetweenItsIntentAndTheLast() {
    scenes(s -> {
      String x = s.keyOf(s.a);
      String y = s.keyOf(s.b);
      s.reply(s.a, "SET %s 1 PX 220", x);
      s.delay(s.a, s.b, 150);
      CompletableFuture<Answer> renewed =
          s.begin(s.a, "MULTI; PEXPIRE %s 900000; SET %s 1; EXEC".formatted(x, y));
      s.pass(250);
      assertThat(s.hasIntent(s.a, x)).isTrue();
      assertThat(s.reply(s.b, "GET %s", y)).isEqualTo(Answer.NIL);
      assertThat(s.await(renewed).text()).isEqualTo("0, OK");
    });
  }

  @Test
  void keyWithIntentOutlivesItsEndUntilItHasItsEffects() {
    scenes(s -> {
      String y = s.keyOf(s.b);
      s.reply(
          s.b,
          "MULTI; HSET %srenewed a 1; HSET %<sending a 1; HSET %<sfield a 1; PEXPIRE %<srenewed 500; PEXPIRE %<sending 500; HPEXPIRE %<sfield 500 FIELDS 1 a; EXEC",
          y);
      s.untilCommitted(
          s.a,
          "MULTI; SET %s 1; PERSIST %srenewed; HSET %<sending b 2; HPERSIST %<sfield FIELDS 1 a; EXEC"
              .formatted(s.lateKey(), y));
      s.restartAll();
      s.cluster.awaitTime();
      s.pass(2000);
      assertThat(s.hasIntent(s.b, y + "renewed")).isTrue();
      assertThat(s.reply(s.c, "HGETALL %srenewed", y)).isEqualTo("a, 1");
      assertThat(s.reply(s.c, "HGETALL %sfield", y)).isEqualTo("a, 1");
      assertThat(s.reply(s.c, "EXISTS %sending", y)).isEqualTo("0");
      s.checkNoIntentStays();
    });
  }

  // WATCH.

  @Test
  void watchIgnoresAnAbortedIntentAndSeesTheEffectsOfAResolver() {
    scenes(s -> {
      String present = s.keyOf(s.b);
      String absent = s.keyOf(s.c);
      String changed = s.keyOf(s.b);
      String own = s.keyOf(s.a);
      s.reply(s.b, "MSET %s 1 %s 1", present, changed);
      SimConnection first = s.c.connect(Witness.NONE, Level.Named.QUORUM);
      SimConnection second = s.c.connect(Witness.NONE, Level.Named.QUORUM);
      s.await(s.begin(first, "WATCH " + present + " " + absent));
      s.await(s.begin(second, "WATCH " + changed));
      s.untilCommitted(s.a, "MSET %s 2 %s 2".formatted(s.keyOf(s.a), changed));
      s.a.crash();
      assertThat(s.await(s.begin(second, "MULTI; INCR " + changed + "; EXEC")).text())
          .isEqualTo(Answer.NIL);

      s.endFaults();
      s.until("A holds its key", () -> s.a.node().state().leads(CommitScene.key(own).slot()));
      var _ = s.begin(s.a, "MSET %s 2 %s 2 %s 2".formatted(present, absent, own));
      s.untilIntent(absent);
      s.a.crash();
      assertThat(
              s.await(s.begin(first, "MULTI; INCR %s; INCR %s; EXEC".formatted(present, absent)))
                  .text())
          .isEqualTo("2, 1");
    });
  }
}
