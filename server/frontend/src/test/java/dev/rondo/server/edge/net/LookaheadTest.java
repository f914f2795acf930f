package dev.rondo.server.edge.net;

import static dev.rondo.server.edge.net.NetFixture.bulk;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The rows of a pipeline are fetched before its commands run. */
final class LookaheadTest {
  private final NetFixture net = new NetFixture();

  @AfterEach
  void close() {
    net.close();
  }

  @Test
  void rowsOfAPipelineArePrefetchedInGroups() {
    NetFixture.Client client = net.connect();
    List<String> keys =
        IntStream.range(0, Lookahead.MAX_COMMANDS + 3).mapToObj(i -> "k" + i).toList();

    client.send(keys.stream().map(key -> "FAST " + key).toArray(String[]::new));
    net.endIteration();

    assertThat(net.store.prefetches).containsExactly(Lookahead.MAX_COMMANDS, 3);
    assertThat(client.received())
        .isEqualTo(String.join("", keys.stream().map(NetFixture::bulk).toList()));
  }

  @Test
  void largeCommandsArePrefetchedInSmallerGroups() {
    NetFixture.Client client = net.connect();

    client.send(
        IntStream.range(0, 7).mapToObj(i -> "FAST " + i + "k".repeat(7000)).toArray(String[]::new));
    net.endIteration();

    assertThat(net.store.prefetches).containsExactly(5, 2);
  }

  @Test
  void commandsThatWaitForAPrefetchRunBeforeALaterProtocolError() {
    NetFixture.Client client = net.connect();

    client.sendRaw("FAST a\r\nNOW b\r\nFAST c\r\n*x\r\n");
    net.endIteration();

    assertThat(client.received()).startsWith(bulk("a") + bulk("b") + bulk("c") + "-ERR Protocol");
  }

  @Test
  void commandsThatWaitForAPrefetchRunAfterTheClientHasEndedItsOutput() {
    NetFixture.Client client = net.connect();
    client.send("LATER a", "NOW b", "FAST c");
    client.endOutput();

    net.answerNext();
    client.channel.runPendingTasks();
    net.endIteration();

    assertThat(client.received()).isEqualTo(bulk("a") + bulk("b") + bulk("c"));
    assertThat(client.isOpen()).isFalse();
  }
}
