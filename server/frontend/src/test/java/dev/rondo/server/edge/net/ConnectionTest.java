package dev.rondo.server.edge.net;

import static dev.rondo.server.edge.net.NetFixture.bulk;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.session.Session.ReplyMode;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of the replies of a connection, and its end. */
final class ConnectionTest {
  private final NetFixture net = new NetFixture();

  @AfterEach
  void close() {
    net.close();
  }

  /** The eviction of clients, for example, asks all connections from any thread. */
  @Test
  void aConnectionIsListedOnlyWhenItIsComplete() {
    List<Integer> listedMeanwhile = new ArrayList<>();
    NetFixture.Client _ =
        net.connect(
            new EmbeddedChannel() {
              @Override
              public ByteBufAllocator alloc() {
                listedMeanwhile.add(net.sessions.all().size());
                return super.alloc();
              }
            });

    assertThat(listedMeanwhile).startsWith(0);
    assertThat(net.sessions.all()).hasSize(1);
  }

  @Test
  void earlyRepliesWaitForTheirTurn() {
    net.pipelineOrder = PipelineOrder.Mode.SLOT;
    NetFixture.Client client = net.connect();
    client.send("LATER a", "FAST b", "LATER c", "FAST d");
    net.endIteration();
    assertThat(client.received()).isEmpty();
    assertThat(net.unanswered).hasSize(2);
    NetFixture.answer(net.unanswered.removeLast());
    net.endIteration();
    assertThat(client.received()).isEmpty();
    net.answerNext();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a") + bulk("b") + bulk("c") + bulk("d"));
  }

  @Test
  void requestsForTheSameKeyRunOneAfterTheOther() {
    NetFixture.Client client = net.connect();
    client.send("LATER k", "FAST k", "FAST other");
    net.endIteration();
    net.answerNext();
    client.channel.runPendingTasks();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("k") + bulk("k") + bulk("other"));
  }

  @Test
  void aRequestWithoutKeysWaitsForAllBeforeIt() {
    NetFixture.Client client = net.connect();
    client.send("LATER a", "NOW b", "LATER c");
    assertThat(net.unanswered).hasSize(1);
    net.answerNext();
    client.channel.runPendingTasks();
    assertThat(net.unanswered).hasSize(1);
    net.answerNext();
    client.channel.runPendingTasks();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a") + bulk("b") + bulk("c"));
  }

  @Test
  void silentRequestsLeaveNothingBehind() {
    NetFixture.Client client = net.connect();
    client.send("LATER a");
    client.connection.session().replyMode(ReplyMode.OFF);
    client.send("LATER b", "FAST c");
    net.answerNext();
    net.answerNext();
    client.connection.session().replyMode(ReplyMode.ON);
    client.send("NOW d");
    client.channel.runPendingTasks();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a") + bulk("d"));
  }

  @Test
  void clientThatLeavesBeforeItsRepliesIsRemoved() {
    NetFixture.Client client = net.connect();
    client.send("LATER a", "FAST b");
    client.leave();
    net.answerNext();
    net.endIteration();
    assertThat(client.received()).isEmpty();
    assertThat(net.memory.heldBytes()).isZero();
  }

  @Test
  void aClientThatEndsItsOutputGetsAllReplies() {
    NetFixture.Client client = net.connect();
    client.send("NOW a", "LATER b", "FAST c", "NOW d");
    client.endOutput();
    net.endIteration();
    assertThat(client.isOpen()).isTrue();
    net.answerNext();
    client.channel.runPendingTasks();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a") + bulk("b") + bulk("c") + bulk("d"));
    net.endIteration();
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void aClientThatEndsItsOutputWhileItIsBlockedGetsTheRepliesBefore() {
    NetFixture.Client client = net.connect();
    client.send("NOW a", "LATER b");
    client.connection.session().blocked(true);
    client.endOutput();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a"));
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void anIdleClientIsClosedUnlessARequestOfItRuns() {
    NetFixture.Client idle = net.connect();
    NetFixture.Client served = net.connect();
    served.send("LATER a");
    idle.connection.closeIdle(1000);
    served.connection.closeIdle(1000);
    assertThat(idle.isOpen()).isFalse();
    assertThat(served.isOpen()).isTrue();
  }

  @Test
  void aClientIsNotIdleWhenItsLongCommandHasJustEnded() {
    NetFixture.Client client = net.connect();
    client.send("LATER a");
    net.endIteration();
    client.connection.session().activity().active(-5000); // the clock stands at 0
    net.answerNext();

    client.connection.closeIdle(-1000);

    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a"));
    assertThat(client.isOpen()).isTrue();
  }

  @Test
  void someRepliesIgnoreClientReply() {
    NetFixture.Client client = net.connect();
    client.connection.session().replyMode(ReplyMode.OFF);
    client.send("NOW a", "JOIN", "NOW b");
    net.endIteration();
    assertThat(client.received()).isEqualTo("+joined\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"POST / HTTP/1.1", "post", "Host: localhost:6379", "HOST:"})
  void httpConnectionIsClosed(String line) {
    NetFixture.Client client = net.connect();
    client.send("LATER before", line, "LATER behind");
    net.answerNext();
    client.channel.runPendingTasks();
    assertThat(client.isOpen()).isFalse();
    assertThat(net.unanswered).isEmpty();
    assertThat(client.received()).isEmpty();
  }

  @Test
  void pushedMessagePrecedesReplyToLaterRequest() {
    NetFixture.Client client = net.connect();
    client.connection.pushBehindReplies(out -> out.bulk("invalidate"));
    client.send("NOW pong");
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("invalidate") + bulk("pong"));
  }

  /** Answers all calls, and returns their arguments. */
  private List<String> answerAll(NetFixture.Client client) {
    List<String> started = new ArrayList<>();
    client.channel.runPendingTasks();
    net.endIteration();
    while (!net.unanswered.isEmpty()) {
      started.add(net.unanswered.element().text(1));
      net.answerNext();
      client.channel.runPendingTasks();
      net.endIteration();
      client.channel.runPendingTasks();
    }
    return started;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requestsThatWereReadRunAfterTheClientHasGone(boolean resets) {
    NetFixture.Client client = net.connect();
    client.send("WRITE a", "ADMIN b", "BIG 20000000", "SCRIPT c", "SCRIPT_RO d", "WRITE e");
    if (resets) {
      client.channel.pipeline().fireExceptionCaught(new IOException("Connection reset"));
    } else {
      client.leave();
    }

    assertThat(answerAll(client)).containsExactly("a", "b", "c", "d", "e");
    assertThat(client.received()).isEmpty();
    assertThat(net.sessions.all()).isEmpty();
    assertThat(net.memory.heldBytes()).isZero();
    assertThat(net.clientMemory.heldBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatAKilledClientHasQueuedDoesNotRun(boolean hasLeft) {
    NetFixture.Client client = net.connect();
    client.send("SCRIPT a", "SCRIPT b", "SCRIPT c", "WRITE d");
    if (hasLeft) {
      client.leave();
    }
    client.connection.closeNow();

    assertThat(answerAll(client)).containsExactly("a");
    assertThat(net.sessions.all()).isEmpty();
  }
}
