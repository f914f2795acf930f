package dev.rondo.server.node;

import static dev.rondo.server.node.LocalNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes at their limits of clients and of data. */
class FullNodeTest {
  @TempDir Path directory;

  @Test
  void anOperatorLogsInBeyondMaxclientsAndRaisesIt() throws IOException {
    try (LocalNode node =
            new LocalNode(directory).start("--maxclients", "1", "--requirepass", "p");
        Socket leaked = new Socket(InetAddress.getLoopbackAddress(), node.port)) {
      leaked.getOutputStream().write("AUTH p\r\n".getBytes(StandardCharsets.UTF_8));
      assertThat(leaked.getInputStream().read()).isEqualTo('+');
      await().untilAsserted(() -> assertThat(node.rondo("doctor").err()).contains("NOAUTH"));
      await()
          .untilAsserted(() ->
              assertThat(node.rondo("doctor", "--password", "p").out())
                  .contains("maxclients-reached"));
      await()
          .until(() ->
              node.rondo("config", "set", "maxclients", "9", "--password", "p").status() == 0);
      assertThat(node.send("AUTH p", "PING")).contains("+PONG");
    }
  }

  @Test
  void theRingDoesNotShrinkIntoMaxmemory() throws IOException {
    try (LocalNode stays = new LocalNode(directory);
        LocalNode goes = new LocalNode(directory)) {
      for (LocalNode node : List.of(stays, goes)) {
        node.start(
            "--seeds",
            stays.address() + "," + goes.address(),
            "--cluster-replicas",
            "1",
            "--maxmemory",
            "1mb",
            "--maxmemory-policy",
            "allkeys-lru");
      }
      await().until(() -> stays.send("CLUSTER PLAN").matches("(?s).*\nnone\n.*\nnodes\n:2\n.*"));
      await()
          .until(() ->
              !stays
                  .send(IntStream.range(0, 300).mapToObj(i -> "SET k" + i + " " + "x".repeat(4000)))
                  .contains("-"));
      String id = goes.send("CLUSTER MYID").lines().toList().get(1);

      for (String change : List.of("CLUSTER LEAVE " + id, "CLUSTER WEIGH " + id + " 1")) {
        await()
            .untilAsserted(() ->
                assertThat(stays.send(change))
                    .contains("-ERR not enough room: " + stays.address(), "(maxmemory: 1.0 MB)"));
      }
      assertThat(stays.send("CONFIG SET move-fill-limit 0")).doesNotContain("-");
      await().until(() -> stays.send("CLUSTER LEAVE " + id).startsWith("+OK"));
    }
  }
}
