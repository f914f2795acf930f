package dev.rondo.server.node;

import static dev.rondo.server.node.LocalNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.status.ClusterWarnings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ports that a node names to clients and to other nodes. */
class AnnouncedPortsTest {
  @Test
  void aNodeAnnouncesMappedPortsAndListensOnItsOwn(@TempDir Path directory) throws IOException {
    int port = LocalNode.freePort();
    int busPort = LocalNode.freePort();
    try (LocalNode node = new LocalNode(directory)) {
      node.start(
          "--cluster-enabled", "yes",
          "--cluster-announce-port", "" + port,
          "--cluster-announce-bus-port", "" + busPort);

      await()
          .atMost(Duration.ofSeconds(90))
          .until(() -> node.send("CLUSTER SLOTS").contains(":" + port + "\n"));
      assertThat(node.send("CLUSTER NODES")).contains("127.0.0.1:" + port + "@" + busPort);
      try (Socket bus = new Socket(InetAddress.getLoopbackAddress(), node.port + 10_000)) {
        assertThat(bus.isConnected()).isTrue();
      }
    }
  }

  @Test
  void aHandoffToAnotherPortIsWarnedOf() {
    assertThat(warns("", 7001)).isFalse();
    assertThat(warns("balancer:6379", 7001)).isFalse();
    assertThat(warns("balancer:6380", 6379)).isTrue();
    assertThat(warns("node", 6379)).isFalse();
    assertThat(warns("node", 7001)).isTrue();
  }

  private static boolean warns(String handoff, int otherPort) {
    return ClusterWarnings.handoffToOtherPort(handoff, 6379, IntStream.of(6379, otherPort))
        .isPresent();
  }
}
