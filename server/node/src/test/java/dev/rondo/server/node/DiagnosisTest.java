package dev.rondo.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What three nodes tell an operator about slow requests, and about keys that are gone. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DiagnosisTest {
  private static final List<String> KEYS = IntStream.range(0, 20).mapToObj(i -> "k" + i).toList();

  private final List<LocalNode> nodes = new ArrayList<>();

  /** The node that the client uses. */
  private LocalNode entry;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    Stream.generate(() -> new LocalNode(directory)).limit(3).forEach(nodes::add);
    String seeds = nodes.stream().map(LocalNode::address).collect(Collectors.joining(","));
    for (LocalNode node : nodes) {
      node.with("--seeds", seeds, "--cluster-request-timeout", "10000");
      node.start("--slowlog-log-slower-than", "0");
    }
    for (LocalNode node : nodes) {
      LocalNode.await().until(() -> node.send("AT ALL SET up 1").startsWith("+OK"));
    }
    entry = nodes.getFirst();
  }

  private LocalNode nodeWithoutLeases() throws IOException {
    for (LocalNode node : nodes) {
      if (node.send("CLUSTER INFO").contains("cluster_leases_held:0\n")) {
        return node;
      }
    }
    throw new AssertionError("the leases are spread");
  }

  @AfterAll
  void stop() {
    LocalNode.stopAll(nodes);
  }

  @BeforeEach
  void resetLogs() throws IOException {
    for (LocalNode node : nodes) {
      node.send("SLOWLOG RESET");
    }
  }

  /** One field of each entry of a command in a node's slow log. */
  private static List<Long> logged(LocalNode node, String command, String field)
      throws IOException {
    return Pattern.compile("(?s)\n" + command + "\n.*?\n" + field + "\n:(\\d+)")
        .matcher(node.send("SLOWLOG STAGES -1"))
        .results()
        .map(found -> Long.parseLong(found.group(1)))
        .toList();
  }

  private void sendForEachKey(String command, String... commands) throws IOException {
    for (String key : KEYS) {
      assertThat(entry.send(Stream.of(commands).map(each -> each.replace("@", key))))
          .doesNotContain("-");
    }
    for (LocalNode node : nodes) {
      assertThat(logged(node, command, "duration")).hasSize(node.equals(entry) ? KEYS.size() : 0);
    }
  }

  @Test
  void onlyTheClientsNodeLogsAWriteWithTheTimesOfItsCoordinator() throws IOException {
    LocalNode.await()
        .untilAsserted(() -> {
          entry = nodeWithoutLeases(); // only such a node forwards writes
          resetLogs();
          sendForEachKey("SET", "SET @ 1");
          assertThat(logged(entry, "SET", "forwarding")).anyMatch(micros -> micros > 0);
        });
    // at QUORUM, this node's copy would complete the write, and the coordinator would not wait
    resetLogs();
    for (String key : KEYS) {
      entry.send("CONSISTENCY WRITE ALL", "SET " + key + " 1");
    }
    assertThat(logged(entry, "SET", "replicas")).hasSameSizeAs(KEYS).allMatch(micros -> micros > 0);
  }

  @Test
  void readsTransactionsAndScriptsAreLoggedOnce() throws IOException {
    sendForEachKey("GET", "GET @");
    resetLogs();
    sendForEachKey("EXEC", "CONSISTENCY WRITE ALL", "MULTI", "SET @ 1", "EXEC");
    assertThat(logged(entry, "EXEC", "replicas")).allMatch(micros -> micros > 0);
    resetLogs();
    sendForEachKey("EVAL", "EVAL \"return server.call('set', KEYS[1], 2)\" 1 @");
  }

  @Test
  void theTimeoutOfABlockingCommandDoesNotCount() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), entry.port)) {
      socket.getOutputStream().write("BLPOP empty 2\r\n".getBytes(UTF_8));
      assertThat(socket.getInputStream().readNBytes(5)).asString(UTF_8).isEqualTo("*-1\r\n");
    }
    assertThat(logged(entry, "BLPOP", "duration"))
        .singleElement()
        .matches(micros -> micros < 2_000_000);
  }

  @Test
  void anExpiredKeyIsNotCalledDeleted() throws IOException {
    entry.send("AT ALL SET deleted 1 EX 600", "AT ALL DEL deleted");
    entry.send("AT ALL SET expired 1 PX 1");
    LocalNode.await().until(() -> entry.send("ENTRY expired").contains("none"));
    assertThat(entry.send("ENTRY expired")).contains("state\n$7\nexpired");
    assertThat(entry.send("ENTRY deleted")).contains("state\n$7\ndeleted");
  }
}
