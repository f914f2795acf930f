package dev.rondo.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** WATCH and PUBLISH on a single node and on three, with the parts that the simulator lacks. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class WatchAndPublishTest {
  private final List<LocalNode> cluster = new ArrayList<>();
  private LocalNode single;
  private int keys;

  private static final class Client implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader in;

    Client(LocalNode node) throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), node.port);
      socket.setSoTimeout(60_000);
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    /** Returns so many lines of the replies. */
    List<String> call(String requests, int lines) throws IOException {
      socket.getOutputStream().write((requests.replace(";", "\r\n") + "\r\n").getBytes(UTF_8));
      List<String> replies = new ArrayList<>();
      while (replies.size() < lines) {
        replies.add(in.readLine());
      }
      return replies;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    single = new LocalNode(directory).start();
    Stream.generate(() -> new LocalNode(directory)).limit(3).forEach(cluster::add);
    String seeds = cluster.stream().map(LocalNode::address).collect(Collectors.joining(","));
    for (LocalNode node : cluster) {
      node.with("--seeds", seeds, "--cluster-request-timeout", "10000").start();
    }
    for (LocalNode node : cluster) {
      LocalNode.await().until(() -> node.send("AT ALL SET up 1").startsWith("+OK"));
    }
  }

  @AfterAll
  void stop() {
    single.stop();
    LocalNode.stopAll(cluster);
  }

  private boolean execRunsAfter(
      String before, String between, LocalNode watching, LocalNode writing) throws IOException {
    String key = "k" + keys++;
    writing.send(before.replace("@", key).split(";"));
    try (Client client = new Client(watching)) {
      client.call("WATCH " + key, 1);
      assertThat(writing.send(between.replace("@", key).split(";")))
          .doesNotContainPattern("(?m)^-");
      return client.call("MULTI;INCR runs;EXEC", 3).getLast().equals("*1");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "PING, SET @ v;DEL @, false",
    "SET @ v;DEL @, SET @ v;DEL @, false",
    "PING, RPUSH @ e;LPOP @, false",
    "PING, SET @ v;PEXPIREAT @ 1, false",
    "PING, MSET @ v other v;RENAME @ other, false",
    "PING, SET @ v;FLUSHDB, false",
    "FLUSHDB, GET @;DEL @;SET other v, true",
    "SET @ v;DEL @, GET @;DEL @;SET @ v XX, true",
  })
  void watchNoticesAKeyThatEndsAsItBegan(String before, String between, boolean runs)
      throws IOException {
    assertThat(execRunsAfter(before, between, single, single)).isEqualTo(runs);
    for (LocalNode node : cluster) {
      assertThat(execRunsAfter(before, between, node, cluster.getFirst())).isEqualTo(runs);
    }
  }

  @Test
  void aSingleNodeNoticesAKeyThatOneTransactionCreatesAndDeletes() throws IOException {
    assertThat(execRunsAfter("PING", "MULTI;SET @ v;DEL @;EXEC", single, single)).isFalse();
  }

  @Test
  void transactionsAndScriptsCountTheirOwnKeysAndThoseOfOtherNodes() throws IOException {
    String script = "EVAL \"return redis.call('DBSIZE')\" 0";
    for (int i = 0; i < 12; i++) {
      assertThat(
              cluster
                  .get(i % 3)
                  .send("SELECT 5", "MULTI", "SET k" + i + " v", "DBSIZE", "EXEC", script))
          .endsWith(":%d\n:%<d\n+OK".formatted(i + 1));
    }
  }

  @ParameterizedTest
  @CsvSource({"SET @ v, false", "SELECT 1;SET @ v, false", "SELECT 2;SET @ v, true"})
  void watchNoticesAKeyThatIsSwappedAwayAndBack(String before, boolean runs) throws IOException {
    assertThat(execRunsAfter(before, "SWAPDB 0 1;SWAPDB 0 1", single, single)).isEqualTo(runs);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PUBLISH news m",
        "EVAL \"return redis.call('PUBLISH', 'news', 'm')\" 1 k",
        "MULTI;EVAL 'return 1' 1 k;PUBLISH news m;EXEC",
        "MULTI;SET k v;CLIENT GETNAME;PUBLISH news m;EXEC",
      })
  void publishCountsTheSubscribersOfAllNodes(String requests) throws IOException {
    String channel = "news" + keys++;
    try (Client one = new Client(cluster.get(0));
        Client other = new Client(cluster.get(1))) {
      one.call("SUBSCRIBE " + channel, 6);
      other.call("PSUBSCRIBE " + channel + "*", 6);

      for (LocalNode node : cluster) {
        assertThat(node.send(requests.replace("news", channel).split(";"))).contains(":2\n");
        assertThat(one.call("", 7)).endsWith("m");
        assertThat(other.call("", 9)).endsWith("m");
      }
    }
  }
}
