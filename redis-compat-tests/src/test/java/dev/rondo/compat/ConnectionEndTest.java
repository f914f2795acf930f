package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.AgainstEachServer;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** When connections end, and what a client gets before. */
class ConnectionEndTest extends AgainstEachServer {

  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** The column of /proc/net/tcp that says which timer runs and for how long, in hexadecimal. */
  private static final int TIMER = 5;

  private static final String KEEP_ALIVE_TIMER = "02";

  @Override
  protected String notForACluster() {
    return "each node ends its own clients, as one that is alone does";
  }

  private void set(String setting, String value) {
    try (RawClient client = server().connect()) {
      assertThat(client.call("CONFIG", "SET", setting, value)).isEqualTo(Reply.line("+OK"));
    }
  }

  /** A probe in a shell script: {@code printf 'GET k\r\n' | nc -N host port}. */
  @Test
  void aClientThatEndsItsOutputGetsAllReplies() {
    try (RawClient client = server().connect()) {
      client.call("HSET", "h", "f", "v");
    }
    for (int i = 0; i < 50; i++) {
      try (RawClient client = server().connect()) {
        client.sendRaw("SET k " + i + "\r\nHGET h f\r\nGET k\r\nPING\r\n");
        client.endOutput();
        assertThat(client.readToEnd())
            .isEqualTo(
                "+OK\r\n" + Reply.bulk("v").encode() + Reply.bulk("" + i).encode() + "+PONG\r\n");
      }
    }
  }

  @Test
  void clientMayRequestMoreThanSocketAccepts() {
    skipOnRedis("Redis drops what the socket does not take when the client has ended its output");
    String value = "x".repeat(1 << 20);
    try (RawClient client = server().connect()) {
      client.call("SET", "big", value);
      client.sendRaw("GET big\r\n".repeat(12));
      client.endOutput();
      for (int i = 0; i < 12; i++) {
        assertThat(client.read().equals(Reply.bulk(value))).isTrue();
      }
      assertThat(client.readToEnd()).isEmpty();
    }
  }

  @Test
  void blockedClientGetsEarlierReplies() {
    try (RawClient client = server().connect()) {
      client.sendRaw("SET k v\r\nBLPOP none 0\r\nPING\r\n");
      client.endOutput();
      assertThat(client.readToEnd()).isEqualTo("+OK\r\n");
    }
  }

  @Test
  void theTimeoutEndsClientsThatAreIdleAlone() {
    List<String> lines =
        List.of(
            "SUBSCRIBE c",
            "PSUBSCRIBE c*",
            "SSUBSCRIBE c",
            "BLPOP none 0",
            "XREAD BLOCK 0 STREAMS none $",
            "MONITOR");
    List<RawClient> waiting = new ArrayList<>();
    try {
      for (String line : lines) {
        RawClient client = server().connect();
        waiting.add(client);
        client.sendRaw(line + "\r\n");
      }
      set("timeout", "1");
      // those above have been silent for longer
      for (int i = 0; i < 2; i++) {
        try (RawClient idle = server().connect()) {
          idle.call("PING");
          assertThat(idle.readToEnd()).isEmpty();
        }
      }
      try (RawClient client = server().connect()) {
        assertThat(client.call("CLIENT", "LIST").string())
            .contains(
                "cmd=subscribe",
                "cmd=psubscribe",
                "cmd=ssubscribe",
                "cmd=blpop",
                "cmd=xread",
                "cmd=monitor");
      }
    } finally {
      waiting.forEach(RawClient::close);
      set("timeout", "0");
    }
  }

  @Test
  void httpIsNotACommand() {
    for (String request : List.of("POST / HTTP/1.1", "GET / HTTP/1.1\r\nHost: localhost:6379")) {
      try (RawClient client = server().connect()) {
        client.sendRaw(request + "\r\nContent-Type: text/plain\r\n\r\nSET written by-a-page\r\n");
        assertThat(client.readToEnd()).doesNotContain("OK");
      }
    }
    try (RawClient client = server().connect()) {
      assertThat(client.call("EXISTS", "written").integer()).isZero();
    }
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> server().outputTail(100_000).contains("Possible SECURITY ATTACK detected."));
  }

  @Test
  void aChangedKeepAliveIsThatOfNewClients() throws IOException {
    Assumptions.assumeTrue(Files.isReadable(Path.of("/proc/net/tcp")), "only Linux has /proc");
    set("tcp-keepalive", "50");
    try (RawClient client = server().connect()) {
      client.call("PING");
      assertThat(keepAliveSeconds(client)).isBetween(30.0, 50.1);
    }
    set("tcp-keepalive", "0");
    try (RawClient client = server().connect()) {
      client.call("PING");
      assertThat(keepAliveSeconds(client)).isZero();
    }
    set("tcp-keepalive", "300");
  }

  /** How long the server's end waits until it probes the client; 0 when it never does. */
  private double keepAliveSeconds(RawClient client) throws IOException {
    String ports = ":%04X .*:%04X ".formatted(server().port(), client.localPort());
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      if (!Files.isReadable(table)) {
        continue;
      }
      try (Stream<String> lines = Files.lines(table)) {
        String[] timer =
            lines
                .filter(line -> line.matches(" *\\d+: \\S*" + ports + ".*"))
                .map(line -> line.strip().split(" +", -1)[TIMER].split(":", -1))
                .findFirst()
                .orElse(null);
        if (timer != null) {
          // in hundredths of a second
          return timer[0].equals(KEEP_ALIVE_TIMER) ? Integer.parseInt(timer[1], 16) / 100.0 : 0;
        }
      }
    }
    throw new AssertionError("no such connection: " + ports);
  }

  @Override
  protected boolean sharesServers() {
    return false;
  }
}
