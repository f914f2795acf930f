package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client's node knows of the commands that other nodes run for it. */
@ReusesCluster
class ForwardedCommandsTest {
  /** Enough keys that each node coordinates some. */
  private static final List<String> KEYS =
      IntStream.range(0, 40).mapToObj(number -> "k" + number).toList();

  @Test
  void monitorShowsEachCommandOfItsNodeOnce() {
    RondoCluster cluster = ReusedCluster.take();
    try (RawClient monitor = cluster.node(0).connect();
        RawClient client = cluster.node(0).connect()) {
      monitor.call("MONITOR");
      for (String key : KEYS) {
        for (String line :
            List.of("SET %s v", "GET %s", "MULTI", "APPEND %s w", "EXEC", "EVAL return 1 %s")) {
          client.call(line.formatted(key).split(" "));
        }
        for (String name : List.of("SET", "GET", "MULTI", "APPEND", "EXEC", "EVAL")) {
          assertThat(monitor.read().toString()).contains(":" + client.localPort() + "]", name);
        }
      }
    }
  }

  @Test
  void evaluatedScriptIsKnownOnTheClientsNode() {
    RondoCluster cluster = ReusedCluster.take();
    try (RawClient client = cluster.node(0).connect()) {
      for (String key : KEYS) {
        String script = "return 7 --" + key;
        String sha = sha(script);
        client.call("EVAL", script, "1", key);
        assertThat(client.call("SCRIPT", "EXISTS", sha))
            .isEqualTo(client.call("EVAL", "return {1}", "0"));
        assertThat(client.call("EVALSHA_RO", sha, "1", "other" + key)).isEqualTo(Reply.line(":7"));
        client.call("EVAL", "(" + script, "1", key);
        assertThat(client.call("SCRIPT", "EXISTS", sha("(" + script)))
            .isEqualTo(client.call("EVAL", "return {0}", "0"));
      }
    }
  }

  @Test
  void clientInfoInATransactionDescribesTheClient() {
    try (RawClient client = ReusedCluster.take().node(0).connect()) {
      for (String key : KEYS) {
        for (String line : List.of("MULTI", "SET %s 1", "CLIENT INFO", "INCR %s")) {
          client.call(line.formatted(key).split(" "));
        }
        assertThat(client.call("EXEC").encode())
            .startsWith("*3\r\n+OK\r\n")
            .contains(":" + client.localPort() + " ")
            .endsWith("\r\n:2\r\n");
      }
    }
  }

  @Test
  void megabyteOfMessagesFromAScriptReachesAnotherNodeInOrder() {
    RondoCluster cluster = ReusedCluster.take();
    String script = "for i = 1, 100 do redis.call('publish', 'news', i .. ARGV[1]) end";
    String padding = "x".repeat(10_000);
    try (RawClient client = cluster.node(0).connect();
        RawClient subscriber = cluster.node(1).connect()) {
      subscriber.call("SUBSCRIBE", "news");
      client.call("EVAL", script, "0", padding);
      for (int i = 1; i <= 100; i++) {
        assertThat(subscriber.read().children()).endsWith(Reply.bulk(i + padding));
      }
    }
  }

  private static String sha(String script) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-1").digest(script.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLIENT TRACKING ON NOLOOP", "CLIENT TRACKING ON NOLOOP BCAST"})
  void noLoopLeavesOutOnlyTheClientsOwnWrites(String tracking) {
    RondoCluster cluster = ReusedCluster.take();
    try (RawClient client = cluster.node(0).connect();
        RawClient other = cluster.node(1).connect()) {
      client.call("HELLO", "3");
      client.call(tracking.split(" "));
      for (String key : KEYS) {
        client.call("EXISTS", key);
        assertThat(client.call("AT", "ALL", "SET", key, "own")).isEqualTo(Reply.line("+OK"));
        assertThat(client.call("EXISTS", key)).isEqualTo(Reply.line(":1"));
        assertThat(client.call("SETNX", key, "unchanged")).isEqualTo(Reply.line(":0"));
        other.call("SET", key, "other");
        assertThat(client.read().toString()).contains("invalidate", key);
      }
    }
  }
}
