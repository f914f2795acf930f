package dev.rondo.server.edge.net;

import static dev.rondo.server.edge.net.NetFixture.bulk;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.dispatch.Dispatcher;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that wait behind an open one, with {@code max-request-wait 50}. */
final class RequestWaitsTest {
  private static final String BUSY = "-" + Dispatcher.OVERDUE + "\r\n";

  @AutoClose private final NetFixture net = new NetFixture();
  private final NetFixture.Client client = net.connect();

  @BeforeEach
  void limit() {
    net.maxWaitMillis = 50;
  }

  private String answerAfter(long millis) {
    net.nowMillis += millis;
    net.answerNext();
    client.channel.runPendingTasks();
    net.endIteration();
    return client.received();
  }

  @Test
  void onlyOverdueCommandsOnKeysAreRefused() {
    client.send("LATER a", "WRITE b", "NOW c", "FAST d");
    assertThat(client.channel.config().isAutoRead()).as("so that later bytes get a time").isTrue();
    net.nowMillis += 40;
    client.send("FAST e");

    assertThat(answerAfter(11)).isEqualTo(bulk("a") + BUSY + bulk("c") + BUSY + bulk("e"));
    assertThat(net.unanswered).isEmpty();
  }

  @Test
  void requestCountsFromItsLastByte() {
    client.sendRaw("FAST ");
    net.nowMillis += 1000;
    client.send("a");
    net.endIteration();

    assertThat(client.received()).isEqualTo(bulk("a"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"POP a", "AT QUORUM POP a", "AT R=1 W=1 POP a"})
  void waitingBehindABlockingCommandDoesNotCount(String blocking) {
    client.send(blocking, "FAST b");

    assertThat(answerAfter(5000)).isEqualTo(bulk("a") + bulk("b"));
  }

  @Test
  void queuedScriptsAreRefused() {

    client.send("SCRIPT a", "SCRIPT b", "SCRIPT c");
    net.nowMillis += 40;
    client.send("SCRIPT d");

    assertThat(answerAfter(11)).isEqualTo(bulk("a") + BUSY + BUSY);
    assertThat(answerAfter(1000)).isEqualTo(bulk("d"));
  }

  @Test
  void withoutTheSettingRequestsWaitForAnyTime() {
    net.maxWaitMillis = 0;
    client.send("LATER a", "FAST b");

    assertThat(answerAfter(5000)).isEqualTo(bulk("a") + bulk("b"));
  }
}
