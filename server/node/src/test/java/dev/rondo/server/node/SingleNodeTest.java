package dev.rondo.server.node;

import static dev.rondo.server.node.LocalNode.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue.StringValue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Features that depend on how the parts of a single node are connected. */
class SingleNodeTest {
  @TempDir Path directory;

  @Test
  void configRewriteSavesUsersForTheNextStart() throws IOException {
    Path file = Files.writeString(directory.resolve("rondo.conf"), "");
    try (LocalNode node = new LocalNode(directory).with("--config", file.toString()).start()) {
      assertThat(node.send("ACL SETUSER zoë on >word ~café:* +get", "CONFIG REWRITE"))
          .isEqualTo("+OK\n+OK\n+OK");

      assertThat(node.start().send("AUTH zoë word", "GET café:1", "GET tea:1"))
          .startsWith("+OK\n$-1\n-NOPERM");
    }
  }

  @Test
  void infoCountsEvictedScriptsAndOversizedRequests() throws IOException {
    try (LocalNode node = new LocalNode(directory).start("--client-query-buffer-limit", "1mb");
        Socket client = new Socket(InetAddress.getLoopbackAddress(), node.port)) {
      node.send(IntStream.range(0, 503).mapToObj(i -> "EVAL return(" + i + ") 0"));
      client.getOutputStream().write("*2\r\n$4\r\nECHO\r\n$2000000\r\n".getBytes(UTF_8));

      await()
          .untilAsserted(() ->
              assertThat(node.send("INFO"))
                  .contains("evicted_scripts:3\n", "client_query_buffer_limit_disconnections:1\n"));
    }
  }

  @Test
  void waitAofCountsTheOwnDiskAndNoReplica() throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      assertThat(node.send("SET k v", "WAITAOF 1 0 0")).startsWith("+OK\n*2\n:1\n:0\n");
      assertThat(node.send("CONFIG SET min-replicas-to-write 1", "SET k w", "GET k"))
          .startsWith("+OK\n-NOREPLICAS Not enough good replicas to write.\n$1\nv\n");
    }
  }

  @Test
  void restoreSetsTheFrequency() throws IOException {
    byte[] dump = new RdbPayload().dump(new StringValue(new byte[] {'v'}));
    String payload = '"' + HexFormat.of().withPrefix("\\x").formatHex(dump) + '"';
    try (LocalNode node = new LocalNode(directory).start("--maxmemory-policy", "allkeys-lfu")) {
      assertThat(node.send("RESTORE k 0 " + payload + " FREQ 200", "OBJECT FREQ k"))
          .matches("\\+OK\n:(199|200)\n\\+OK");
    }
  }

  @Test
  void scriptChangesAValueThatItHasReadBeforeManyOthers() throws IOException {
    String script =
        "for i = 0, 399 do redis.call('get', i) end return redis.call('append', 0, '!')";
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send(IntStream.range(0, 400).mapToObj(i -> "SET " + i + " " + "x".repeat(50_000)));

      assertThat(node.send("EVAL \"" + script + "\" 0", "GETRANGE 0 -2 -1"))
          .startsWith(":50001\n$2\nx!\n");
    }
  }

  @Test
  void clientCachingAppliesToTheCommandBehindAt() throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      assertThat(
              node.send(
                  "HELLO 3",
                  "CLIENT TRACKING ON OPTIN",
                  "CLIENT CACHING YES",
                  "AT ONE GET k",
                  "INFO"))
          .contains("tracking_total_keys:1");
    }
  }
}
