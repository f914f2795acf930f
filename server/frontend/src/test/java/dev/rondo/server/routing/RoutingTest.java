package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.resp.InlineArguments;
import dev.rondo.server.acl.Account;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.routing.DirectNetwork.Fault;
import dev.rondo.server.routing.DirectNetwork.Forwarded;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Session;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Where single commands run in a cluster of three, and which reply a client gets when it goes
 * wrong.
 */
final class RoutingTest {
  private FrontEnds cluster;
  private FrontEnd here;
  private FrontEnd there;
  private FrontEnd third;
  private String ours;
  private String theirs;

  @BeforeEach
  void open() {
    cluster = new FrontEnds(3, 3);
    here = cluster.node(0);
    there = cluster.node(1);
    third = cluster.node(2);
    ours = cluster.keyOf(here, "a");
    theirs = cluster.keyOf(there, "b");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aWriteRunsOnTheNodeThatOrdersItsSlot() {
    assertThat(here.run("set %s v".formatted(theirs))).isEqualTo("+OK\r\n");
    assertThat(cluster.network.forwarded).containsExactly(new Forwarded(here.id, there.id));
    assertThat(there.observer.completed).containsExactly("set");
    assertThat(here.observer.completed).isEmpty();
    for (FrontEnd node : cluster.nodes) {
      assertThat(node.run("get " + theirs)).isEqualTo("$1\r\nv\r\n");
      assertThat(node.localSize()).isEqualTo(1);
    }
  }

  @Test
  void localCommandIsNotForwarded() {
    here.run("set %s v".formatted(ours));
    here.run("get " + ours);
    here.run("at one get " + theirs);
    here.run("ping");
    here.run("mset %s 1 %s 2".formatted(ours, theirs));
    assertThat(here.run("del %s %s".formatted(ours, theirs))).isEqualTo(":2\r\n");
    assertThat(cluster.network.forwarded).isEmpty();
    assertThat(third.run("exists %s %s".formatted(ours, theirs))).isEqualTo(":0\r\n");
  }

  /** The coordinator usually holds the lease of the slot, and needs no other replica. */
  @Test
  void quorumReadRunsOnCoordinator() {
    there.run("set %s v".formatted(theirs));
    assertThat(here.run("get " + theirs)).isEqualTo("$1\r\nv\r\n");
    assertThat(cluster.network.forwarded).containsExactly(new Forwarded(here.id, there.id));
  }

  @Test
  void keysOfOneSlotAreForwardedTogether() {
    String tag = "{" + theirs + "}";
    assertThat(here.run("mset %sx 1 %sy 2".formatted(tag, tag))).isEqualTo("+OK\r\n");
    assertThat(here.run("rename %sx %sz".formatted(tag, tag))).isEqualTo("+OK\r\n");
    assertThat(cluster.network.forwarded).hasSize(2).containsOnly(new Forwarded(here.id, there.id));
    assertThat(here.run("mget %sx %sy %sz".formatted(tag, tag, tag)))
        .isEqualTo("*3\r\n$-1\r\n$1\r\n2\r\n$1\r\n1\r\n");
  }

  @Test
  void nothingIsAnsweredAsTheCommandDoes() {
    assertThat(here.run("rpoplpush %s %s".formatted(theirs, theirs))).isEqualTo("$-1\r\n");
    assertThat(here.run("lmove %s %s left left".formatted(ours, ours))).isEqualTo("$-1\r\n");
    assertThat(here.run("lmpop 1 %s left".formatted(theirs))).isEqualTo("*-1\r\n");
    assertThat(here.run("lpop %s 2".formatted(theirs))).isEqualTo("*-1\r\n");
  }

  @Test
  void theReplyIsInTheClientsDatabaseAndProtocol() {
    here.run("hello 3");
    here.run("select 5");
    assertThat(here.run("getset %s v".formatted(theirs))).isEqualTo("_\r\n");
    assertThat(here.run("incr " + theirs)).startsWith("-ERR value is not an integer");
    there.run("select 5");
    assertThat(there.run("get " + theirs)).isEqualTo("$1\r\nv\r\n");
  }

  @Test
  void theRequestsOwnConsistencyTravels() {
    cluster.ring.dead.add(third.id);
    assertThat(here.run("at all set %s v".formatted(theirs))).startsWith("-CLUSTERDOWN write=ALL");
    assertThat(here.run("at quorum set %s v".formatted(theirs))).isEqualTo("+OK\r\n");
  }

  /** Nodes that swap at different moments would mix two databases up. */
  @Test
  void databasesAreNotSwapped() {
    assertThat(here.run("swapdb 0 1")).isEqualTo("-ERR SWAPDB is not allowed in cluster mode\r\n");
  }

  @Test
  void aKeyMovesToAnotherDatabase() {
    here.run("set %s v".formatted(theirs));
    assertThat(here.run("move %s 3".formatted(theirs))).isEqualTo(":1\r\n");
    assertThat(here.run("move %s 3".formatted(theirs))).isEqualTo(":0\r\n");
    assertThat(here.run("move %s 0".formatted(theirs)))
        .isEqualTo("-ERR source and destination objects are the same\r\n");
    third.run("select 3");
    assertThat(third.run("at one get " + theirs)).isEqualTo("$1\r\nv\r\n");
    assertThat(cluster.network.forwarded).hasSize(4).containsOnly(new Forwarded(here.id, there.id));
  }

  // What goes wrong.

  @Test
  void withoutALiveReplicaNothingIsDone() {
    try (FrontEnds larger = new FrontEnds(3, 1)) {
      String lost = larger.keyOf(larger.node(1), "k");
      larger.ring.dead.add(larger.node(1).id);
      assertThat(larger.node(0).run("set %s v".formatted(lost)))
          .isEqualTo("-CLUSTERDOWN no replica of the key can be reached\r\n");
      assertThat(larger.waits).isEmpty();
      assertThat(larger.node(0).observer.rejected).hasSize(1);
    }
  }

  @Test
  void commandThatDidNotRunIsRetried() {
    cluster.network.faults.addAll(List.of(Fault.UNAVAILABLE, Fault.UNAVAILABLE));
    assertThat(here.run("incr " + theirs)).isEqualTo(":1\r\n");
    assertThat(cluster.waits).containsExactly(10L, 10L);
  }

  @Test
  void overloadIsReportedWithoutRetry() {
    cluster.network.faults.add(Fault.OVERLOADED);
    assertThat(here.run("incr " + theirs)).isEqualTo("-BUSY too much waits, nothing was done\r\n");
    assertThat(cluster.waits).isEmpty();
    assertThat(here.run("incr " + theirs)).isEqualTo(":1\r\n");
  }

  /** A thousand at once, and a fifth of what is asked; what was not run does not count. */
  @Test
  void allRetriesTogetherAreBounded() {
    cluster.network.faults.addAll(Collections.nCopies(10_000, Fault.LOST));
    int commands = 300;
    for (int i = 0; i < commands; i++) {
      assertThat(here.run("set " + theirs + " v")).startsWith("-TIMEOUT");
    }
    assertThat(cluster.waits).hasSizeBetween(1000, 1000 + commands / 5);
  }

  @Test
  void itIsTriedWhereItBelongsByThen() {
    cluster.network.faults.add(Fault.UNAVAILABLE);
    cluster.whileWaiting = () -> cluster.ring.dead.add(there.id);
    assertThat(here.run("incr " + theirs)).isEqualTo(":1\r\n");
    assertThat(cluster.network.forwarded)
        .containsExactly(new Forwarded(here.id, there.id), new Forwarded(here.id, third.id));
  }

  @Test
  void itRunsHereWhenItBelongsHereByThen() {
    cluster.network.faults.add(Fault.UNAVAILABLE);
    cluster.whileWaiting = () -> cluster.ring.dead.addAll(List.of(there.id, third.id));
    assertThat(here.run("at one incr " + theirs)).isEqualTo(":1\r\n");
    assertThat(here.observer.completed).contains("incr");
  }

  @Test
  void tryingEnds() {
    for (int i = 0; i < 100; i++) {
      cluster.network.faults.add(Fault.UNAVAILABLE);
    }
    assertThat(here.run("incr " + theirs)).isEqualTo("-CLUSTERDOWN unsent\r\n");
    assertThat(cluster.waits).startsWith(10L, 10L, 10L, 10L, 20L).endsWith(160L, 320L, 320L);
    assertThat(cluster.waits.stream().mapToLong(each -> each).sum()).isLessThan(2000);
  }

  @Test
  void commandThatMayHaveRunIsRetriedOnlyIfHarmless() {
    cluster.network.faults.add(Fault.ANSWER_LOST);
    assertThat(here.run("set %s 1".formatted(theirs))).isEqualTo("+OK\r\n");
    assertThat(cluster.network.forwarded).hasSize(2);
    cluster.network.faults.add(Fault.ANSWER_LOST);
    assertThat(here.run("incr " + theirs)).isEqualTo("-TIMEOUT no answer\r\n");
    assertThat(here.run("get " + theirs)).isEqualTo("$1\r\n2\r\n");
  }

  @Test
  void commandThatMayHaveRunIsNeverReportedAsRefused() {
    cluster.network.faults.add(Fault.ANSWER_LOST);
    cluster.network.faults.addAll(Collections.nCopies(100, Fault.UNAVAILABLE));
    assertThat(here.run("set " + theirs + " 1")).startsWith("-TIMEOUT the command may have run");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ANSWER_LOST", "LOST"})
  void retryDoesNotUndoAnotherClientsWrite(Fault mishap) {
    cluster.network.faults.add(mishap);
    cluster.whileWaiting = () -> third.run("set " + theirs + " 2");
    assertThat(here.run("set " + theirs + " 1")).startsWith("-TIMEOUT the command may have run");
    assertThat(here.run("get " + theirs)).isEqualTo("$1\r\n2\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"set %s 1", "mset {%s} 1 {%<s}2 2"})
  void retryDoesNotUndoAFlush(String line) {
    cluster.network.faults.add(Fault.ANSWER_LOST);
    cluster.whileWaiting = () -> third.run("flushdb");
    assertThat(here.run(line.formatted(theirs))).startsWith("-TIMEOUT the command may have run");
    assertThat(there.localSize()).isZero();
  }

  @Test
  void lostDeletionIsNotRetriedOnWhatAnotherClientWroteMeanwhile() {
    here.run("set " + theirs + " 1");
    cluster.network.faults.add(Fault.ANSWER_LOST);
    cluster.whileWaiting = () -> third.run("set " + theirs + " 2");
    assertThat(here.run("del " + theirs)).startsWith("-TIMEOUT the command may have run");
    assertThat(here.run("get " + theirs)).isEqualTo("$1\r\n2\r\n");
  }

  @Test
  void delayedAttemptDoesNotUndoWhatOthersWroteMeanwhile() {
    cluster.network.faults.add(Fault.DELAYED);
    assertThat(here.run("set " + theirs + " 1")).isEqualTo("+OK\r\n");
    third.run("set " + theirs + " 2");
    cluster.network.delayed.run();
    assertThat(here.run("get " + theirs)).isEqualTo("$1\r\n2\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"expire %s 100", "set %s 1 px 5000", "append %s x", "setrange %s 0 x"})
  void retryOnAnUnchangedKeyIsAnswered(String line) {
    here.run("set " + theirs + " 0");
    cluster.network.faults.add(Fault.ANSWER_LOST);
    // the reply of APPEND and SETRANGE is a length, which the first attempt has changed
    boolean isAnswered = !line.matches("(append|setrange) .*");
    assertThat(here.run(line.formatted(theirs)).startsWith("-")).isEqualTo(!isAnswered);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "set k v",
        "set k v ex 10",
        "set k v keepttl",
        "setex k 10 v",
        "psetex k 10 v",
        "mset k v",
        "setrange k 1 v",
        "getex k ex 10",
        "del k",
        "unlink k",
        "persist k",
        "expire k 10",
        "pexpireat k 10",
        "restore k 0 x replace",
        "flushall",
        "get k"
      })
  void harmlessRetries(String line) {
    assertThat(isIdempotent(line)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "set k v nx",
        "set k v XX",
        "set k v get",
        "setnx k v",
        "getset k v",
        "getdel k",
        "msetnx k v",
        "append k v",
        "incr k",
        "incrbyfloat k 1",
        "expire k 10 nx",
        "pexpire k 10 gt",
        "restore k 0 x",
        "rename k l",
        "copy k l"
      })
  void harmfulRetries(String line) {
    assertThat(isIdempotent(line)).isFalse();
  }

  private boolean isIdempotent(String line) {
    byte[][] arguments = InlineArguments.split(Bytes.of(line));
    return Objects.requireNonNull(here.table().resolve(arguments)).isIdempotent(arguments);
  }

  @Test
  void aPauseHoldsBackOnlyTheClientsOfItsNode() {
    there.pause.pause(ClientPause.Mode.ALL, cluster.clock.millis() + 8000);
    assertThat(here.run("set %s v".formatted(theirs))).isEqualTo("+OK\r\n");
    here.run("multi");
    here.run("del " + theirs);
    assertThat(here.run("exec")).isEqualTo("*1\r\n:1\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"get %s", "at one get %s", "at one mget %s other", "at one touch %s"})
  void idleTimeIncludesReadsThroughAnyNode(String read) {
    String idleTime = "at one object idletime " + theirs;
    here.run("at all set %s v".formatted(theirs));
    cluster.clock.advanceMillis(60_000);
    here.run("at one ttl " + theirs);
    here.routing.tick();
    assertThat(third.run(idleTime)).isEqualTo(":60\r\n");
    here.run(read.formatted(theirs));
    here.routing.tick();
    assertThat(third.run(idleTime)).isEqualTo(":0\r\n");
  }

  @Test
  void reportsOfUsesAreBatchedAndBounded() {
    for (int i = 0; i < UseReports.MAX_KEYS_PER_TICK + 10; i++) {
      here.run("at one get {%s}%d".formatted(theirs, i));
    }
    here.routing.tick();
    assertThat(cluster.network.forwarded).containsExactly(new Forwarded(here.id, there.id));
    assertThat(there.limit.uses).hasSize(UseReports.MAX_KEYS_PER_TICK);
  }

  @Test
  void heldBackWriteIsNotOvertakenByTheNextOfItsClientDuringTheUpgrade() {
    cluster.ring.isUpgraded = false;
    String next = cluster.keyOf(there, "c");
    there.limit.awaitsEviction = true;
    there.pause.awaitEviction(true);
    var first = here.start(here.session, "set %s v".formatted(theirs));
    there.limit.awaitsEviction = false;

    var second = here.start(here.session, "set %s v".formatted(next));

    assertThat(second).isNotDone();
    there.pause.awaitEviction(false);
    assertThat(List.of(first, second))
        .map(answer -> DirectClient.encode(answer.join(), here.session))
        .containsOnly("+OK\r\n");
  }

  @Test
  void commandThatWaitedTooLongForEvictionIsNotRun() {
    there.limit.awaitsEviction = true;
    there.pause.awaitEviction(true);
    var answer = here.start(here.session, "set %s v".formatted(theirs));
    cluster.clock.advanceMillis(5001);
    there.limit.awaitsEviction = false;
    cluster.network.faults.addAll(Collections.nCopies(100, Fault.UNAVAILABLE));
    there.pause.awaitEviction(false);
    assertThat(DirectClient.encode(answer.join(), here.session)).startsWith("-CLUSTERDOWN");
    assertThat(here.run("get " + theirs)).isEqualTo("$-1\r\n");
    cluster.network.faults.clear();
    assertThat(here.run("set %s w".formatted(theirs))).isEqualTo("+OK\r\n");
  }

  // On all nodes.

  @ParameterizedTest
  @ValueSource(strings = {"flushall", "flushdb", "flushall async"})
  void aFlushReachesAllNodes(String flush) {
    here.run("set %s v".formatted(ours));
    here.run("set %s v".formatted(theirs));
    assertThat(third.run(flush)).isEqualTo("+OK\r\n");
    for (FrontEnd node : cluster.nodes) {
      assertThat(node.localSize()).isZero();
    }
  }

  @Test
  void copiesThatWereOnTheirWayDoNotComeBackAfterAFlush() {
    here.run("set %s old".formatted(ours));
    Entry late = there.localCopy(ours);
    assertThat(third.run("flushall")).isEqualTo("+OK\r\n");
    there.arrives(ours, late);
    assertThat(there.localSize()).isZero();
    there.run("set %s new".formatted(ours));
    third.arrives(ours, late);
    third.arrives(ours, here.localCopy(ours));
    for (FrontEnd node : cluster.nodes) {
      assertThat(node.run("get " + ours)).isEqualTo("$3\r\nnew\r\n");
      assertThat(Bytes.text(node.localCopy(ours).stringValue())).isEqualTo("new");
    }
  }

  @Test
  void aFlushThatCannotReachAllDoesNothing() {
    here.run("set %s v".formatted(ours));
    cluster.ring.dead.add(third.id);
    assertThat(here.run("flushall"))
        .isEqualTo(
            "-CLUSTERDOWN node %s cannot be reached, and the command has to run on all\r\n"
                .formatted(third.id));
    assertThat(here.localSize()).isEqualTo(1);
  }

  @Test
  void aFlushWithAMistakeDoesNothing() {
    here.run("set %s v".formatted(ours));
    assertThat(here.run("flushall now")).isEqualTo("-ERR syntax error\r\n");
    assertThat(cluster.network.forwarded).isEmpty();
    assertThat(there.localSize()).isEqualTo(1);
  }

  @Test
  void aFlushIsRetriedWhereItFailed() {
    here.run("set %s v".formatted(ours));
    List<Fault> round = List.of(Fault.ANSWER_LOST, Fault.LOST, Fault.UNAVAILABLE, Fault.NONE);
    cluster.network.faults.addAll(round);
    assertThat(here.run("flushall")).isEqualTo("+OK\r\n");
    assertThat(there.localSize() + third.localSize()).isZero();
  }

  @Test
  void aMonitorOfTheNodeThatRunsItSeesTheClientsAddress() {
    List<String> lines = new CopyOnWriteArrayList<>();
    Session monitor =
        new Session(
            9, new RecordingConnection(lines), cluster.clock.millis(), Account.unrestricted());
    there.monitors.add(monitor);
    here.run("set %s v".formatted(theirs));
    assertThat(lines).hasSize(1);
    assertThat(lines.getFirst()).contains("[0 127.0.0.1:50000] \"set\"");
  }

  @Test
  void sizesAreKnownOnANodeWithoutACopy() {
    try (FrontEnds two = new FrontEnds(2, 1)) {
      String key = two.keyOf(two.node(1), "k");
      two.node(1).run("set %s %s".formatted(key, "v".repeat(2000)));
      Entry stored = two.node(1).localCopy(key);
      Key named = new Key(0, Bytes.of(key));
      CompletableFuture<Entry> read = new CompletableFuture<>();
      two.node(0)
          .coordinator
          .estimate(
              named, Consistency.ONE, Completions.of(read::complete, read::completeExceptionally));
      byte[] chunk =
          ForwardReplyCodec.chunk(
              new ScanChunk(ScanChunk.END, List.of(new ScanChunk.Row(named, stored))));
      assertThat(
              List.of(
                  read.join(), ForwardReplyCodec.decodeChunk(0, chunk).rows().getFirst().entry()))
          .map(Entry::loadedBytes)
          .containsOnly(stored.loadedBytes());
    }
  }
}
