package dev.rondo.server.node;

import static dev.rondo.server.node.LocalNode.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.admin.status.ClusterWarnings;
import dev.rondo.server.edge.tls.TestCertificates;
import dev.rondo.server.edge.tls.TlsContexts;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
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
          "--cluster-as-one-server", "no",
          "--direct-port", "0",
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
  void theDirectPortHasTheEncryptionAndThePasswordOfTheClientPort(@TempDir Path directory)
      throws Exception {
    Path tls = directory.resolve("tls");
    new TestCertificates(tls).make("server", "client");
    int direct = LocalNode.freePort();
    int mapped = LocalNode.freePort();
    try (LocalNode node = new LocalNode(directory)) {
      node.start(
          "--cluster-enabled", "yes",
          "--cluster-as-one-server", "no",
          "--requirepass", "pw",
          "--direct-port", "" + direct,
          "--cluster-announce-direct-port", "" + mapped,
          "--tls-port", "" + LocalNode.freePort(),
          "--tls-auth-clients", "no",
          "--tls-cert-file", tls + "/server.crt",
          "--tls-key-file", tls + "/server.key",
          "--tls-ca-cert-file", tls + "/ca.crt");
      ServerAddress anonymous =
          new ServerAddress(
              "127.0.0.1",
              direct,
              "",
              "",
              new ServerAddress.Encryption(
                  TlsContexts.client(tls.resolve("ca.crt"), null, null), false),
              60_000);
      try (RedisConnection client = RedisConnection.open(anonymous)) {
        assertThatThrownBy(() -> client.call("CLUSTER", "NODES")).hasMessageContaining("NOAUTH");
        client.call("AUTH", "pw");
        assertThat(client.call("CLUSTER", "NODES").toString()).contains(":" + mapped + "@");
      }
      assertThat(node.send("AUTH pw", "CLUSTER NODES"))
          .as("without TLS")
          .contains(":" + node.port + "@");
    }
  }

  @Test
  void theDirectPortNeedsACluster(@TempDir Path directory) {
    try (LocalNode node = new LocalNode(directory)) {
      assertThatThrownBy(() -> node.start("--direct-port", "" + LocalNode.freePort()))
          .hasMessageContaining("it needs a cluster");
    }
  }

  @Test
  void aTakenDirectPortIsNamed(@TempDir Path directory) throws IOException {
    try (LocalNode node = new LocalNode(directory);
        var _ = new ServerSocket(node.port + 20_000, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> node.start("--cluster-enabled", "yes"))
          .hasMessageContainingAll("" + (node.port + 20_000), "set direct-port");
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

  @Test
  void clientsAreGivenTheHostNameIfThatIsPreferred(@TempDir Path directory) throws IOException {
    try (LocalNode node = new LocalNode(directory)) {
      node.start(
          "--cluster-enabled",
          "yes",
          "--cluster-announce-hostname",
          "localhost",
          "--cluster-preferred-endpoint-type",
          "hostname");
      assertThat(node.send("CLIENT SETINFO LIB-NAME jedis", "CLUSTER NODES"))
          .contains(" localhost:" + node.port + "@");
      assertThat(node.send("CLUSTER MEMBERS")).as("the bus").contains("127.0.0.1");
    }
  }
}
