package dev.rondo.server.edge.drain;

import static dev.rondo.server.node.LocalNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.node.LocalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("heavy")
class DrainTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** A load balancer brings further clients until it has noticed the stop. */
  @Test
  void aNodeWithoutClientsAcceptsNewOnesForAMoment(@TempDir Path directory) throws IOException {
    try (LocalNode stopping = new LocalNode(directory);
        LocalNode other = new LocalNode(directory)) {
      other.start("--seeds", other.address());
      stopping.start("--seeds", other.address(), "--shutdown-drain-time", "3000");
      // a node drains only if another one is up
      await().atMost(LIMIT).until(() -> nodesUp(stopping) == 2);

      long begunNanos = System.nanoTime();
      CompletableFuture<Void> stop =
          CompletableFuture.runAsync(stopping::stop, task -> new Thread(task).start());
      await().atMost(LIMIT).until(() -> !accepts(stopping));
      Duration accepting = Duration.ofNanos(System.nanoTime() - begunNanos);
      stop.join();

      assertThat(accepting).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }
  }

  private static long nodesUp(LocalNode node) throws IOException {
    return Pattern.compile("state\\n\\$2\\nup\\n")
        .matcher(node.send("CLUSTER MEMBERS"))
        .results()
        .count();
  }

  private static boolean accepts(LocalNode node) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port)) {
      return socket.isConnected();
    } catch (IOException refused) {
      return false;
    }
  }
}
