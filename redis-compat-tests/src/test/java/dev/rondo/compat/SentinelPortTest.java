package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The Sentinel port of a single node. {@code FailoverDrill} has that of a cluster. */
class SentinelPortTest {
  private static RondoProcess node;
  private static InetSocketAddress sentinel;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    int port = RondoCluster.freePorts(1).get(0);
    sentinel = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    node = RondoProcess.start("--sentinel-port", "" + port, "--sentinel-master-names", "a b");
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  @Test
  void namesTheNodeItselfAndServesNoData() {
    try (RawClient client = RawClient.connect(sentinel)) {
      assertThat(client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "b").children())
          .containsExactly(Reply.bulk("127.0.0.1"), Reply.bulk("" + node.port()));
      assertThat(client.call("GET", "k").isError()).isTrue();
      client.send("QUIT");
      assertThat(client.readToEnd()).isEqualTo("+OK\r\n");
    }
  }

  @Test
  void aLargeRequestEndsTheConnection() {
    try (RawClient client = RawClient.connect(sentinel)) {
      client.sendRaw("*2\r\n$4\r\nPING\r\n$1000000\r\n");
      assertThat(client.readToEnd()).startsWith("-ERR Protocol error");
    }
  }

  @Test
  void helpListsTheSubcommands() {
    try (RawClient client = RawClient.connect(sentinel)) {
      assertThat(client.call("SENTINEL", "HELP").encode())
          .contains("+SENTINEL <subcommand>", "+GET-MASTER-ADDR-BY-NAME");
    }
  }
}
