package dev.rondo.server.edge.net;

import static dev.rondo.server.edge.net.NetFixture.bulk;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.network.netty.CommitGate;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.store.Store.Commit;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When replies leave: after their commit, and those to a pipeline together. */
final class ConnectionOutputTest {
  private final NetFixture net = new NetFixture();

  @AfterEach
  void close() {
    net.close();
  }

  private static StoreException diskFailed() {
    return StoreException.io("the disk failed", new IOException("bad sector"));
  }

  @Test
  void replyThatIsGivenWhileOthersLeaveWaitsForTheNextCommit() {
    NetFixture.Client client = net.connect();
    net.gate.enter(
        new CommitGate.Sender() {
          @Override
          public void leave() {
            client.send("NOW b");
          }

          @Override
          public CommitGate.Held hold() {
            throw new AssertionError("the commit is done at once");
          }
        });
    client.send("NOW a");

    net.endIteration();
    assertThat(client.received()).doesNotContain("b");
    net.endIteration();
    assertThat(client.received()).endsWith(bulk("b"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"LATER a", "POP a"})
  void requestThatWasOpenWhenACommitFailedGetsNoReply(String request) {
    NetFixture.Client waiting = net.connect();
    waiting.send(request);
    net.connect().send("NOW b");
    net.store.failure = diskFailed();
    net.endIteration();
    net.store.failure = null;

    net.answerNext();
    net.endIteration();

    assertThat(waiting.received()).isEmpty();
    assertThat(waiting.isOpen()).isFalse();
  }

  @Test
  void replyAboutACommittedKeyCausesNoCommit() {
    net.store.committedKeys.add("a");
    NetFixture.Client client = net.connect();
    client.send("FAST a");
    net.endIteration();

    assertThat(client.received()).isEqualTo(bulk("a"));
    assertThat(net.store.commits).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replyAboutACommittedKeyPassesOtherClientsButNotItsOwn(boolean inOneIteration) {
    net.store.committedKeys.add("a");
    net.store.outcome = Commit.PENDING;
    NetFixture.Client waiting = net.connect();
    NetFixture.Client other = net.connect();
    waiting.send("FAST changed");
    if (!inOneIteration) {
      net.endIteration();
    }
    waiting.send("FAST a");
    other.send("FAST a");
    net.endIteration();

    assertThat(other.received()).isEqualTo(bulk("a"));
    assertThat(waiting.received()).isEmpty();
    while (!net.store.pending.isEmpty()) {
      net.decideOldest(null);
    }
    assertThat(waiting.received()).isEqualTo(bulk("changed") + bulk("a"));
  }

  @Test
  void passingReplyDoesNotReleaseALaterOneThatAwaitsItsCommit() {
    net.store.committedKeys.add("a");
    net.store.outcome = Commit.PENDING;
    NetFixture.Client client = net.connect();
    client.send("LATER a", "FAST changed");
    net.endIteration();
    net.answerNext();
    net.endIteration();

    assertThat(client.received()).isEmpty();
  }

  @Test
  void repliesLeaveAtTheEndOfTheIteration() {
    NetFixture.Client client = net.connect();
    client.send("NOW a", "NOW b");
    assertThat(client.received()).isEmpty();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a") + bulk("b"));
  }

  @Test
  void allClientsOfAnIterationShareOneCommit() {
    NetFixture.Client one = net.connect();
    NetFixture.Client other = net.connect();
    one.send("NOW a");
    other.send("NOW b");
    net.endIteration();
    assertThat(net.store.commits).isEqualTo(1);
    assertThat(one.received()).isEqualTo(bulk("a"));
    assertThat(other.received()).isEqualTo(bulk("b"));
  }

  @Test
  void repliesWaitForPendingCommitInOrder() {
    NetFixture.Client client = net.connect();
    net.store.outcome = Commit.PENDING;
    client.send("NOW a");
    net.endIteration();
    net.store.outcome = Commit.DONE;
    client.send("NOW b");
    net.endIteration();
    assertThat(client.received()).isEmpty();
    net.decideOldest(null);
    assertThat(client.received()).isEqualTo(bulk("a") + bulk("b"));
  }

  @Test
  void aLaterCommitThatIsDoneFirstDoesNotOvertake() {
    NetFixture.Client client = net.connect();
    net.store.outcome = Commit.PENDING;
    client.send("NOW a");
    net.endIteration();
    client.send("NOW b");
    net.endIteration();
    net.store.pending.add(net.store.pending.remove());
    net.decideOldest(null);
    assertThat(client.received()).isEmpty();
    net.decideOldest(null);
    assertThat(client.received()).isEqualTo(bulk("a") + bulk("b"));
  }

  @Test
  void aCommitThatFailsLaterClosesUnanswered() {
    NetFixture.Client client = net.connect();
    NetFixture.Client silent = net.connect();
    net.store.outcome = Commit.PENDING;
    client.send("NOW a");
    net.endIteration();
    net.decideOldest(diskFailed());
    assertThat(client.received()).isEmpty();
    assertThat(client.isOpen()).isFalse();
    assertThat(silent.isOpen()).isTrue();
  }

  @Test
  void aCommitThatFailsAtOnceClosesUnanswered() {
    NetFixture.Client client = net.connect();
    net.store.failure = diskFailed();
    client.send("NOW a");
    net.endIteration();
    assertThat(client.received()).isEmpty();
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void aClientThatSaysGoodbyeIsClosedAfterItsPendingReplies() {
    NetFixture.Client client = net.connect();
    net.store.outcome = Commit.PENDING;
    client.send("NOW a", "BYE", "NOW never");
    net.endIteration();
    assertThat(client.isOpen()).isTrue();
    net.decideOldest(null);
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a") + "+OK\r\n");
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void repliesBeforeExecLeaveTogetherWithItsReply() {
    NetFixture.Client client = net.connect();
    client.channel.freezeTime();
    client.send("NOW queued", "EXEC done");
    net.endIteration();
    assertThat(client.received()).isEmpty();
    net.answerNext();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("queued") + bulk("done"));
  }

  @Test
  void repliesToAPipelineLeaveTogether() {
    NetFixture.Client client = net.connect();
    client.channel.freezeTime();
    client.send("FAST a", "LATER b", "LATER b");
    net.endIteration();
    net.answerNext();
    net.endIteration();
    assertThat(client.received()).isEmpty();

    net.answerNext();
    net.endIteration();

    assertThat(client.received()).isEqualTo(bulk("a") + bulk("b") + bulk("b"));
    assertThat(client.channel.runScheduledPendingTasks()).as("no timer is left").isEqualTo(-1);
  }

  @Test
  void slowCommandDelaysThoseBeforeItOnlyOnce() {
    NetFixture.Client client = net.connect();
    client.channel.freezeTime();
    client.send("FAST a", "LATER b", "LATER c");
    net.endIteration();

    passBound(client);
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a"));

    net.answerNext();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("b"));
  }

  @Test
  void clientThatSendsWithoutWaitingGetsEachReplyAtOnce() {
    NetFixture.Client client = net.connect();
    client.channel.freezeTime();
    client.send("FAST a", "LATER b");
    net.endIteration();

    client.send("LATER c");
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a"));

    net.answerNext();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("b"));
  }

  @Test
  void longRepliesAreNotGathered() {
    NetFixture.Client client = net.connect();
    client.channel.freezeTime();
    client.send("BIG " + ConnectionOutput.MAX_GATHERED_BYTES, "LATER b");
    net.endIteration();
    assertThat(client.received()).hasSizeGreaterThan((int) ConnectionOutput.MAX_GATHERED_BYTES);
  }

  @Test
  void repliesDoNotWaitForABlockingCommand() {
    NetFixture.Client client = net.connect();
    client.channel.freezeTime();
    client.send("NOW a", "POP b");
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a"));
  }

  @Test
  void pushedMessageDoesNotWaitForAnOpenRequest() {
    NetFixture.Client client = net.connect();
    client.channel.freezeTime();
    client.send("LATER a");
    client.connection.push(out -> out.bulk("news"));
    client.channel.runPendingTasks();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("news"));
  }

  @Test
  void nextPipelineHasItsOwnBound() {
    NetFixture.Client client = net.connect();
    client.channel.freezeTime();
    client.send("FAST a", "LATER b");
    net.endIteration();
    passBound(client);
    net.answerNext();
    client.send("LATER c");
    net.endIteration();

    passBound(client);
    net.endIteration();

    assertThat(client.received()).isEqualTo(bulk("a") + bulk("b"));
  }

  private static void passBound(NetFixture.Client client) {
    client.channel.advanceTimeBy(ConnectionOutput.MAX_GATHERING_MILLIS, TimeUnit.MILLISECONDS);
    client.channel.runScheduledPendingTasks();
  }

  @Test
  void clientAboveTheSoftLimitWithoutABreakIsDisconnected() {
    NetFixture.Client client = net.connect();
    client.channel.freezeTime();
    pushAboveSoftLimit(client);
    client.channel.advanceTimeBy(NetFixture.SOFT_PUSH_SECONDS - 1, TimeUnit.SECONDS);
    net.endIteration();
    assertThat(client.received()).isNotEmpty();

    pushAboveSoftLimit(client);
    client.channel.advanceTimeBy(NetFixture.SOFT_PUSH_SECONDS - 1, TimeUnit.SECONDS);
    assertThat(client.isOpen()).isTrue();
    client.channel.advanceTimeBy(1, TimeUnit.SECONDS);
    assertThat(client.isOpen()).isFalse();
  }

  private static void pushAboveSoftLimit(NetFixture.Client client) {
    client.connection.push(out -> out.bulk(new byte[NetFixture.SOFT_PUSH_BYTES]));
    client.channel.runPendingTasks();
  }

  @Test
  void actionIsAuditedAlthoughItsClientHasLeft() {
    NetFixture.Client client = net.connect();
    client.send("ADMIN a");
    client.leave();

    net.answerNext();

    assertThat(net.audited).containsExactly("ADMIN");
  }

  @Test
  void replyToAWriteFollowsTheInvalidations() {
    NetFixture.Client reader = net.connect();
    NetFixture.Client writer = net.connect();
    NetFixture.Client other = net.connect();
    writer.send("WRITE k");
    reader.connection.invalidate(out -> out.bulk("k")); // its event loop has yet to run
    net.answerNext();
    writer.send("NOW later");
    other.send("FAST unrelated");
    net.endIteration();
    assertThat(writer.received()).isEmpty();
    assertThat(other.received()).isEqualTo(bulk("unrelated"));

    reader.channel.runPendingTasks();
    assertThat(writer.received()).isEmpty();
    net.endIteration();
    assertThat(reader.received()).isEqualTo(bulk("k"));
    assertThat(writer.received()).isEqualTo(bulk("k") + bulk("later"));
  }

  @Test
  void clientsThatWriteEachOthersKeysGetTheirReplies() {
    NetFixture.Client one = net.connect();
    NetFixture.Client other = net.connect();
    one.send("WRITE a");
    other.send("WRITE b");
    other.connection.invalidate(out -> out.bulk("a"));
    one.connection.invalidate(out -> out.bulk("b"));
    net.answerNext();
    net.answerNext();
    one.channel.runPendingTasks();
    other.channel.runPendingTasks();
    net.endIteration();

    assertThat(one.received()).isEqualTo(bulk("a") + bulk("b"));
    assertThat(other.received()).isEqualTo(bulk("b") + bulk("a"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"is killed", "leaves", "does not read", "waits"})
  void noReaderHoldsUpAWriter(String what) {
    NetFixture.Client reader = net.connect(new SlowSocket(1));
    NetFixture.Client writer = net.connect();
    writer.send("WRITE k");
    if (what.equals("waits")) {
      reader.send("LATER x");
    }
    reader.connection.invalidate(out -> out.bulk("k"));
    net.answerNext();
    if (what.equals("is killed")) {
      reader.connection.closeNow();
    } else if (what.equals("leaves")) {
      reader.leave();
    }
    reader.channel.runPendingTasks();
    net.endIteration();

    assertThat(writer.received()).isEqualTo(bulk("k"));
  }
}
