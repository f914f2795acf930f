package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.acl.Account;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.routing.DirectNetwork.Fault;
import dev.rondo.server.session.Session;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MULTI, EXEC and WATCH in a cluster of three. */
final class ForwardedTransactionTest {
  private FrontEnds cluster;
  private FrontEnd here;
  private FrontEnd there;
  private String ours;
  private String theirs;

  @BeforeEach
  void open() {
    cluster = new FrontEnds(3, 3);
    here = cluster.node(0);
    there = cluster.node(1);
    ours = cluster.keyOf(here, "a");
    theirs = cluster.keyOf(there, "b");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private String exec(FrontEnd node, String... lines) {
    assertThat(node.run("multi")).isEqualTo("+OK\r\n");
    for (String line : lines) {
      assertThat(node.run(line)).isEqualTo("+QUEUED\r\n");
    }
    return node.run("exec");
  }

  @Test
  void theQueueRunsWhereTheKeysWritesAreOrdered() {
    String tag = "{" + theirs + "}";
    assertThat(exec(here, "set %s 1".formatted(theirs), "incr %sx".formatted(tag), "get " + theirs))
        .isEqualTo("*3\r\n+OK\r\n:1\r\n$1\r\n1\r\n");
    assertThat(cluster.network.forwarded).hasSize(1);
    assertThat(there.observer.completed).containsExactly("set", "incr", "get");
    assertThat(here.run("get " + theirs)).isEqualTo("$1\r\n1\r\n");
    assertThat(here.run("exec")).isEqualTo("-ERR EXEC without MULTI\r\n");
  }

  @Test
  void transactionOnLocalKeysIsNotForwarded() {
    assertThat(exec(here, "incr " + ours, "incr " + ours)).isEqualTo("*2\r\n:1\r\n:2\r\n");
    assertThat(exec(here, "ping")).isEqualTo("*1\r\n+PONG\r\n");
    assertThat(exec(here)).isEqualTo("*0\r\n");
    assertThat(cluster.network.forwarded).isEmpty();
  }

  @Test
  void connectionCommandsRunHere() {
    assertThat(
            exec(here, "client setname bob", "incr " + theirs, "client getname", "incr " + theirs))
        .isEqualTo("*4\r\n+OK\r\n:1\r\n$3\r\nbob\r\n:2\r\n");
    assertThat(here.session.name()).isEqualTo("bob");
    assertThat(there.observer.completed).containsExactly("incr", "incr");
  }

  /** Only the executor knows the order of the commits. */
  @Test
  void executorPublishes() {
    List<String> pushed = new ArrayList<>();
    Session subscriber = new Session(2, new RecordingConnection(pushed), 0, Account.unrestricted());
    here.runAs(subscriber, "subscribe news");

    assertThat(exec(here, "publish news hello", "incr " + theirs)).isEqualTo("*2\r\n:1\r\n:1\r\n");

    assertThat(pushed).singleElement().asString().contains("hello");
    assertThat(there.observer.completed).contains("publish");
    assertThat(here.observer.completed).doesNotContain("publish");
  }

  @Test
  void anErrorInsideUndoesNothing() {
    assertThat(
            exec(
                here,
                "set %s x".formatted(theirs),
                "incr " + theirs,
                "append %s y".formatted(theirs)))
        .isEqualTo("*3\r\n+OK\r\n-ERR value is not an integer or out of range\r\n:2\r\n");
  }

  @Test
  void keysOfSeveralSlotsAreRefused() {
    assertThat(exec(here, "set %s 1".formatted(ours), "set %s 1".formatted(theirs)))
        .isEqualTo("-" + ErrorReplies.CROSS_SLOT + "\r\n");
    assertThat(here.run("exists %s %s".formatted(ours, theirs))).isEqualTo(":0\r\n");
    assertThat(here.run("exec")).isEqualTo("-ERR EXEC without MULTI\r\n");
    assertThat(cluster.network.forwarded).isEmpty();
  }

  @Test
  void aWatchedKeyOfAnotherSlotIsRefusedToo() {
    here.run("watch " + ours);
    assertThat(exec(here, "set %s 1".formatted(theirs)))
        .isEqualTo("-" + ErrorReplies.CROSS_SLOT + "\r\n");
    assertThat(exec(here, "set %s 1".formatted(theirs))).isEqualTo("*1\r\n+OK\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"flushall", "keys *", "scan 0", "select 0"})
  void commandsBeyondOneSlotAreRefused(String line) {
    assertThat(exec(here, "set %s 1".formatted(ours), line))
        .isEqualTo(
            "-%s (%s uses all keys)\r\n"
                .formatted(
                    ErrorReplies.CROSS_SLOT,
                    line.replaceFirst(" .*", "").toUpperCase(Locale.ROOT)));
    assertThat(here.run("get " + ours)).isEqualTo("$-1\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"flushdb", "flushall async"})
  void aFlushWithoutOtherCommandsOnKeysReachesAllNodes(String flush) {
    here.run("mset %s 1 %s 2".formatted(ours, theirs));
    assertThat(exec(here, flush)).isEqualTo("*1\r\n+OK\r\n");
    assertThat(there.run("exists %s %s".formatted(ours, theirs))).isEqualTo(":0\r\n");
    here.run("set %s 1".formatted(theirs));
    assertThat(exec(here, "ping", flush, "echo a")).isEqualTo("*3\r\n+PONG\r\n+OK\r\n$1\r\na\r\n");
    assertThat(there.run("exists " + theirs)).isEqualTo(":0\r\n");
  }

  @Test
  void eachFlushEmptiesTheDatabaseThatIsSelectedAtItsPlace() {
    for (int database = 0; database < 4; database++) {
      there.run("select " + database);
      there.run("set %s 1".formatted(theirs));
    }
    assertThat(exec(here, "flushdb", "select 1", "flushdb now", "select 2", "flushdb", "select 3"))
        .isEqualTo("*6\r\n+OK\r\n+OK\r\n-ERR syntax error\r\n+OK\r\n+OK\r\n+OK\r\n");
    assertThat(here.session.database()).isEqualTo(3);
    for (int database = 0; database < 4; database++) {
      there.run("select " + database);
      assertThat(there.run("exists " + theirs)).isEqualTo(":" + database % 2 + "\r\n");
    }
    assertThat(exec(here, "flushdb now")).isEqualTo("*1\r\n-ERR syntax error\r\n");
  }

  @Test
  void aFlushThatFailsAbortsItsTransaction() {
    here.run("set %s 1".formatted(ours));
    cluster.ring.dead.add(there.id);
    assertThat(exec(here, "client setname n", "select 1", "flushall")).startsWith("-CLUSTERDOWN");
    assertThat(here.session.name()).isEmpty();
    assertThat(here.run("get " + ours)).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void aFlushIsRefusedBesideACountOrAWatchedKey() {
    here.run("set %s 1".formatted(ours));
    assertThat(exec(here, "dbsize", "flushdb")).startsWith("-CROSSSLOT");
    here.run("watch " + ours);
    assertThat(exec(here, "flushdb")).startsWith("-CROSSSLOT");
    assertThat(here.run("get " + ours)).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void swapdbEndsTheTransaction() {
    assertThat(exec(here, "set %s 1".formatted(ours), "swapdb 0 1"))
        .isEqualTo(
            "-EXECABORT Transaction discarded because of: SWAPDB is not allowed in cluster"
                + " mode\r\n");
    assertThat(here.run("get " + ours)).isEqualTo("$-1\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"swapdb 0 1; select 1; flushdb", "flushall; swapdb 0 1", "swapdb 0 1"})
  void aRefusedSwapLetsNoFlushRun(String commands) {
    here.run("select 1");
    here.run("set %s new".formatted(ours));
    here.run("select 0");

    assertThat(exec(here, commands.split("; "))).startsWith("-EXECABORT").contains("SWAPDB");

    here.run("select 1");
    assertThat(here.run("get " + ours)).isEqualTo("$3\r\nnew\r\n");
  }

  @Test
  void aKeyAndItsNamesakesInOtherDatabasesAreOfOneSlot() {
    String copy = "{" + theirs + "}";
    assertThat(
            exec(
                here,
                "set %s 1".formatted(theirs),
                "copy %s %s db 2 replace".formatted(theirs, copy),
                "move %s 3".formatted(theirs),
                "move %s 99".formatted(theirs),
                "exists " + theirs))
        .isEqualTo("*5\r\n+OK\r\n:1\r\n:1\r\n-ERR DB index is out of range\r\n:0\r\n");
    assertThat(cluster.network.forwarded).hasSize(1);
    FrontEnd third = cluster.node(2);
    third.run("select 2");
    assertThat(third.run("get " + copy)).isEqualTo("$1\r\n1\r\n");
    third.run("select 3");
    assertThat(third.run("get " + theirs)).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void anAbortedQueueIsRefusedAsEver() {
    here.run("multi");
    here.run("nosuch");
    assertThat(here.run("exec"))
        .isEqualTo("-EXECABORT Transaction discarded because of previous errors.\r\n");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aWatchedKeyThatWasNotTouchedLetsItRun(int watcher) {
    there.run("set %s 1".formatted(theirs));
    FrontEnd node = cluster.node(watcher);
    node.run("watch " + theirs);
    assertThat(exec(node, "incr " + theirs)).isEqualTo("*1\r\n:2\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"set {} 2", "del {}", "expire {} 100"})
  void aWatchedKeyThatWasTouchedDoesNot(String touch) {
    there.run("set %s 1".formatted(theirs));
    here.run("watch " + theirs);
    cluster.node(2).run(touch.replace("{}", theirs));
    assertThat(exec(here, "ping", "set %s 9".formatted(theirs))).isEqualTo("*-1\r\n");
    assertThat(here.run("get " + theirs)).isNotEqualTo("$1\r\n9\r\n");
    assertThat(exec(here, "set %s 9".formatted(theirs))).isEqualTo("*1\r\n+OK\r\n");
  }

  @Test
  void anAbsentKeyCanBeWatched() {
    here.run("watch " + theirs);
    there.run("set %s 1".formatted(theirs));
    assertThat(exec(here, "incr " + theirs)).isEqualTo("*-1\r\n");
    here.run("watch %sx".formatted("{" + theirs + "}"));
    assertThat(exec(here, "incr " + theirs)).isEqualTo("*1\r\n:2\r\n");
  }

  @Test
  void inResp3() {
    here.run("hello 3");
    assertThat(exec(here, "get " + theirs)).isEqualTo("*1\r\n_\r\n");
    here.run("watch " + theirs);
    there.run("set %s 1".formatted(theirs));
    assertThat(exec(here, "get " + theirs)).isEqualTo("_\r\n");
  }

  @Test
  void requestThatWasNotRunIsRetried() {
    cluster.network.faults.add(Fault.UNAVAILABLE);
    assertThat(exec(here, "incr " + theirs)).isEqualTo("*1\r\n:1\r\n");
  }

  @Test
  void itRunsHereWhenItBelongsHereByThen() {
    cluster.network.faults.add(Fault.UNAVAILABLE);
    cluster.whileWaiting =
        () -> {
          cluster.ring.laggards.add(there.id);
          cluster.ring.laggards.add(cluster.node(2).id);
        };
    assertThat(exec(here, "client setname bob", "incr " + theirs)).isEqualTo("*2\r\n+OK\r\n:1\r\n");
    assertThat(here.observer.completed).contains("incr");
  }

  @Test
  void onlyHarmlessQueuesAreRetried() {
    cluster.network.faults.add(Fault.ANSWER_LOST);
    assertThat(exec(here, "set %s 1".formatted(theirs), "expire %s 9".formatted(theirs)))
        .isEqualTo("*2\r\n+OK\r\n:1\r\n");
    cluster.network.faults.add(Fault.ANSWER_LOST);
    assertThat(exec(here, "set %s 1".formatted(theirs), "incr " + theirs))
        .isEqualTo("-TIMEOUT no answer\r\n");
    here.run("watch " + theirs);
    cluster.network.faults.add(Fault.ANSWER_LOST);
    assertThat(exec(here, "set %s 1".formatted(theirs))).isEqualTo("-TIMEOUT no answer\r\n");
  }

  @Test
  void tryingEnds() {
    cluster.network.faults.addAll(Collections.nCopies(100, Fault.UNAVAILABLE));
    assertThat(exec(here, "incr " + theirs)).isEqualTo("-CLUSTERDOWN unsent\r\n");
  }

  @Test
  void tooFewReplicasHaveTheirOwnError() {
    cluster.ring.dead.add(here.id);
    cluster.ring.dead.add(cluster.node(2).id);
    assertThat(exec(there, "incr " + theirs)).startsWith("-CLUSTERDOWN write=QUORUM cannot be met");
  }
}
