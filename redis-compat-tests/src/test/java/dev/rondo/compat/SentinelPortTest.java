package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisProcess;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Sentinel port of a single node. {@code FailoverDrill} has that of a cluster. */
class SentinelPortTest {
  private static RondoProcess node;
  private static InetSocketAddress sentinel;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    int port = RondoCluster.freePorts(1).getFirst();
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
  void aRequestMayArriveInPieces() {
    try (RawClient client = RawClient.connect(sentinel)) {
      client.sendRaw("PING\r\n*2\r\n$4\r\nPI");
      assertThat(client.read()).isEqualTo(Reply.line("+PONG"));
      client.sendRaw("NG\r\n$2\r\nhi\r\n");
      assertThat(client.read()).isEqualTo(Reply.bulk("hi"));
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

  /** Everything with which a client can set up its connection, and the errors in doing so. */
  @ParameterizedTest
  @ValueSource(strings = {"2", "3"})
  void answersAConnectingClientAsRedisSentinelDoes(String protocol) throws IOException {
    String requests =
        """
        client tracking on optin, client trackinginfo, client caching yes, client caching no
        client tracking on optout, client tracking off, client caching yes, client getredir
        client tracking on bcast prefix session: noloop, client tracking on bcast prefix s
        client trackinginfo, client getredir, client tracking on, client tracking off
        client tracking on prefix a, client tracking on redirect 99999, client tracking maybe
        client tracking, client no-evict on, client no-evict off, client no-evict é, client é
        client no-touch on, client capa redirect, client maint_notifications on, select 0
        client getname, client setname shop, client getname, client setinfo lib-name x
        client reply skip, ping skipped, ping heard, client reply off, ping muted, client reply skip
        ping muted, ping muted, client reply on, client reply never, acl whoami, command info get
        ping end\
        """;
    try (RedisProcess master = RedisProcess.startVersion8();
        RedisProcess redis = RedisProcess.startSentinel("a", master)) {
      assertThat(replies(sentinel, protocol, requests))
          .containsExactlyElementsOf(replies(redis.address(), protocol, requests));
    }
  }

  private static List<Reply> replies(InetSocketAddress address, String protocol, String requests) {
    try (RawClient client = RawClient.connect(address)) {
      client.call("HELLO", protocol);
      for (String request : List.of("CLIENT INFO", "COMMAND", "COMMAND DOCS", "COMMAND COUNT")) {
        assertThat(client.call(request.split(" ")).isError()).as(request).isFalse();
      }
      Arrays.stream(requests.split(", |\n")).forEach(request -> client.send(request.split(" ")));
      return Stream.generate(client::read).takeWhile(it -> !it.equals(Reply.bulk("end"))).toList();
    }
  }
}
