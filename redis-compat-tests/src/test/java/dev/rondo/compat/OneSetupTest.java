package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The default ports of a cluster. Debian, conda-forge and npm have neither go-redis 9 nor rueidis,
 * so these tests send the commands that the sources of the two libraries send.
 */
class OneSetupTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int NODES = 3;
  private static final Reply OK = Reply.line("+OK");

  private static List<Integer> directPorts;
  private static int sentinelPort;
  private static RondoCluster cluster;

  /** The last node has no Sentinel port, so only its direct port makes it drain. */
  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    sentinelPort = RondoCluster.freePorts(1).getFirst();
    cluster =
        RondoCluster.start(
            NODES,
            i -> List.of("--sentinel-port", i == 0 ? "" + sentinelPort : "0"),
            "--cluster-request-timeout",
            RondoCluster.PATIENCE_MILLIS);
    directPorts = cluster.nodes().stream().map(RondoCluster::directPort).toList();
  }

  private static Reply noCluster() {
    return Reply.line(
        "-ERR This instance has cluster support disabled on this port: cluster clients must use the direct port "
            + directPorts.getFirst());
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(LIMIT).pollInterval(Duration.ofMillis(100));
  }

  private static RawClient connect(int port) {
    return RawClient.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), LIMIT);
  }

  private static Reply call(RawClient client, String line) {
    return client.call(line.split(" "));
  }

  private static void expectOk(RawClient client, String... lines) {
    for (String line : lines) {
      assertThat(call(client, line)).as(line).isEqualTo(OK);
    }
  }

  /** A connection as rueidis opens each one (pipe.go), with ClientNoEvict. */
  private static RawClient rueidis(int port) {
    RawClient client = connect(port);
    assertThat(call(client, "HELLO 3").type()).isEqualTo('%');
    expectOk(
        client,
        "CLIENT TRACKING ON OPTIN",
        "CLIENT NO-EVICT ON",
        "CLIENT SETINFO LIB-NAME rueidis",
        "CLIENT SETINFO LIB-VER 1.0.76");
    return client;
  }

  /** A connection as go-redis opens each one (redis.go). It ignores the refusal. */
  private static RawClient goRedis(int port) {
    RawClient client = connect(port);
    assertThat(call(client, "hello 3").type()).isEqualTo('%');
    assertThat(call(client, "client maint_notifications on moving-endpoint-type none").string())
        .startsWith("ERR unknown subcommand");
    expectOk(client, "client setinfo LIB-NAME go-redis(,go1.24)", "client setinfo LIB-VER 9.22.0");
    return client;
  }

  @Test
  void theClientPortIsOneRedisWhileTheDirectPortIsACluster() {
    try (RawClient plain = cluster.node(0).connect();
        RawClient direct = connect(directPorts.getFirst())) {
      assertThat(call(plain, "INFO").string()).contains("mode:standalone", "cluster_enabled:0");
      assertThat(call(direct, "INFO").string()).contains("mode:cluster", "cluster_enabled:1");
      assertThat(call(plain, "HELLO").children()).contains(Reply.bulk("standalone"));
      assertThat(call(direct, "HELLO").children()).contains(Reply.bulk("cluster"));
      for (String map : List.of("CLUSTER SLOTS", "CLUSTER SHARDS", "CLUSTER NODES")) {
        assertThat(call(plain, map)).isEqualTo(noCluster());
        await().untilAsserted(() -> assertListsPorts(call(direct, map).encode(), directPorts));
      }
      // phpredis crashes on MOVED if the slot map has no replica of the slot
      assertListsPorts(
          call(direct, "CLUSTER SLOTS").encode(),
          IntStream.range(0, NODES).mapToObj(i -> cluster.node(i).port()).toList());
    }
  }

  private static void assertListsPorts(String map, List<Integer> ports) {
    ports.forEach(port -> assertThat(map).containsPattern(":" + port + "[@\r]"));
  }

  @Test
  void toolsWorkOnBothPorts() {
    String port = "" + cluster.node(0).port();
    assertThat(RondoProcess.command(LIMIT, "status", "--port", port).output())
        .contains(":" + cluster.node(1).port());
    String bench = "bench --cluster --sessions 50 --clients 3 --warm-up 0 --requests 200 --port ";
    for (String seed : List.of(port, "" + directPorts.getFirst())) {
      assertThat(RondoProcess.command(LIMIT, (bench + seed).split(" ")).output())
          .containsPattern("\n0 of \\d+ acknowledged writes lost");
    }
    assertThat(RondoProcess.command(LIMIT, "key", "a", "--port", port).output())
        .contains(":" + cluster.node(0).port(), ":" + cluster.node(1).port());
  }

  @Test
  void theDoctorAdvisesTheDirectPortOnceAClientHasGotOneMaster() {
    try (RawClient client = cluster.node(0).connect()) {
      assertThat(call(client, "CONFIG GET direct-port").children())
          .endsWith(Reply.bulk("" + directPorts.getFirst()));
      expectOk(client, "CLIENT SETINFO LIB-NAME jedis");
      assertThat(call(client, "CLUSTER SLOTS").children()).hasSize(1);
    }
    String port = "" + cluster.node(1).port();
    await()
        .untilAsserted(() ->
            assertThat(RondoProcess.command(LIMIT, "doctor", "--port", port).output())
                .contains("Give these clients the direct port"));
  }

  /** With one address, rueidis falls back to a plain client if the error mentions a cluster. */
  @Test
  void rueidisStaysAPlainClientOnTheClientPortAndCaches() {
    try (RawClient client = rueidis(cluster.node(0).port());
        RawClient other = goRedis(cluster.node(1).port())) {
      assertThat(call(client, "CLUSTER SHARDS")).isEqualTo(noCluster());
      expectOk(other, "select 2", "mset a 1 b 2");
      expectOk(client, "SELECT 2");
      assertThat(call(client, "MGET a b").children())
          .containsExactly(Reply.bulk("1"), Reply.bulk("2"));

      expectOk(client, "CLIENT CACHING YES", "MULTI");
      call(client, "PTTL a");
      call(client, "GET a");
      client.send("EXEC");
      assertThat(read(client, '*').children()).containsExactly(Reply.line(":-1"), Reply.bulk("1"));
      expectOk(other, "set a 3");
      assertThat(read(client, '>').encode()).contains("invalidate", "\na\r");
    }
  }

  /** Skips redundant invalidations. */
  private static Reply read(RawClient client, char type) {
    Reply reply = client.read();
    return reply.type() == '>' && type != '>' ? read(client, type) : reply;
  }

  @Test
  void goClientsFindTheirMasterThroughSentinel() {
    await().ignoreExceptions().untilAsserted(() -> connect(sentinelPort).close());
    try (RawClient rueidis = rueidis(sentinelPort);
        RawClient goRedis = goRedis(sentinelPort)) {
      for (RawClient client : List.of(rueidis, goRedis)) {
        assertThat(call(client, "UNSUBSCRIBE +switch-master").type()).isEqualTo('>');
        assertThat(call(client, "SUBSCRIBE +switch-master").type()).isEqualTo('>');
        assertThat(call(client, "SENTINEL SENTINELS mymaster").type()).isEqualTo('*');
        Reply master = call(client, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster");
        try (RawClient data = rueidis(Integer.parseInt(master.children().get(1).string()))) {
          assertThat(call(data, "ROLE").children()).startsWith(Reply.bulk("master"));
        }
      }
    }
  }

  @Test
  void aFlushWorksInsideMulti() {
    try (RawClient client = goRedis(cluster.node(0).port())) {
      expectOk(client, "select 3", "mset a 1 b 2 c 3", "multi");
      call(client, "ping");
      call(client, "flushdb");
      assertThat(call(client, "exec").children()).containsExactly(Reply.line("+PONG"), OK);
      assertThat(call(client, "exists a b c").integer()).isZero();
    }
  }

  @Test
  void theAuditLogNamesTheDatabaseOfEachFlushInsideMulti() {
    try (RawClient client = connect(cluster.node(0).port())) {
      List.of("multi", "select 4", "flushdb", "select 5", "flushdb", "select 6")
          .forEach(line -> call(client, line));
      assertThat(call(client, "exec").children()).containsOnly(OK);
      assertThat(call(client, "client info").encode()).contains(" db=6 ");

      Path log = cluster.node(0).dataDirectory().resolve("audit/actions.log");
      String own = ":" + client.localPort() + '"';
      List<String> lines =
          await()
              .ignoreException(NoSuchFileException.class)
              .until(
                  () -> Files.readAllLines(log).stream().filter(it -> it.contains(own)).toList(),
                  found -> found.size() == 2);
      assertThat(lines.get(0)).contains("(database 4)");
      assertThat(lines.get(1)).contains("(database 5)");
    }
  }

  /** go-redis reloads its slot map after MOVED, but not after a refused connection. */
  @Test
  void aStoppingNodeRedirectsItsClusterClients() {
    RondoProcess node = cluster.node(NODES - 1);
    List<String> keys = IntStream.range(0, 60).mapToObj(i -> "k" + i).toList();
    CompletableFuture<Void> stop = CompletableFuture.completedFuture(null);
    try (RawClient client = goRedis(directPorts.get(NODES - 1))) {
      assertThat(call(client, "command").isError()).isFalse();
      // so that a slow machine cannot end the drain early; it ends when the client has left
      expectOk(client, "config set shutdown-drain-time 60000");
      await().until(() -> served(client, keys).size(), n -> n > 0 && n < keys.size() / 2);
      List<String> own = served(client, keys);

      stop = CompletableFuture.runAsync(node::shutDown, Thread::startVirtualThread);
      await().until(() -> served(client, own).isEmpty());
      String moved = call(client, "set " + own.getFirst() + " 1").string();
      int successor = Integer.parseInt(moved.substring(moved.lastIndexOf(':') + 1));
      try (RawClient next = goRedis(successor)) {
        expectOk(next, "set " + own.getFirst() + " 1");
        assertThat(call(next, "cluster slots").encode())
            .doesNotContain(":" + directPorts.get(NODES - 1) + "\r");
      }
    } finally {
      stop.join();
    }
    node.restart();
    cluster.awaitAllUp();
  }

  private static List<String> served(RawClient client, List<String> keys) {
    return keys.stream()
        .filter(key -> !client.call("get", key).encode().startsWith("-MOVED"))
        .toList();
  }
}
