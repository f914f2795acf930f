package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.ExtremeClient.Filled;
import dev.rondo.compat.ExtremeClient.Many;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Both sides of the memory limits in LIMITS.md, on a node of 512 MB. In each test another client is
 * served all the time, the node stays within its memory, and nothing stays charged.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(300)
@Isolated("large writes get TIMEOUT if the load of another class makes a node suspected")
class MemoryLimitsTest {
  private static final int MB = 1 << 20;
  private static final String NO_ROOM =
      "-OOM node-memory has no room for the request (the limit for all clients is 80 MB), nothing was done";

  private static RondoProcess node;

  private final List<ExtremeClient> clients = new ArrayList<>();
  private ExtremeClient client;
  private Bystander bystander;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    node = RondoProcess.startWithMemory("512mb");
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  @BeforeEach
  void empty() throws IOException {
    client = connect(node);
    assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
    bystander = new Bystander(node);
  }

  @AfterEach
  void assertServedWithinMemory() throws IOException {
    try (Bystander watching = bystander) {
      watching.assertServed();
    } finally {
      for (ExtremeClient each : clients) {
        each.close();
      }
    }
    assertThat(node.peakResidentBytes()).as("VmHWM").isLessThan(512L * MB);
    awaitNoCharge(node);
  }

  static void awaitNoCharge(RedisUnderTest server) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() ->
            assertThat(info(server, "mem_clients_normal")).as("charged without clients").isZero());
  }

  private static long info(RedisUnderTest server, String field) {
    try (RawClient asking = server.connect()) {
      return Long.parseLong(
          asking.call("INFO").string().replaceAll("(?s).*\n" + field + ":(\\d+).*", "$1"));
    }
  }

  private ExtremeClient connect(RedisUnderTest server) throws IOException {
    clients.add(new ExtremeClient(server.address()));
    return clients.getLast();
  }

  /** Sends a command for each of the keys k0, k1 and so on, and returns the different replies. */
  private Set<String> forKeys(int count, String command, Object value) throws IOException {
    Set<String> replies = new HashSet<>();
    for (int first = 0; first < count; first += 100) {
      for (int i = first; i < first + 100; i++) {
        client.send(command, "k" + i, value);
      }
      for (int i = 0; i < 100; i++) {
        replies.add(client.read());
      }
    }
    return replies;
  }

  @Test
  void keysOfACommand() throws IOException {
    for (int keys : new int[] {115_000, 400_000, 2_000_000}) {
      assertThat(client.call("MSET", Many.pairs("k", keys, "v"))).isEqualTo(NO_ROOM);
    }
    assertThat(client.call("EXISTS", "k0")).isEqualTo(":0");
    assertThat(client.call("MSET", Many.pairs("k", 100_000, "v"))).isEqualTo("+OK");
    assertThat(client.call("DEL", Many.names("k", 900_000))).isEqualTo(NO_ROOM);
    assertThat(client.call("DEL", Many.names("k", 100_000))).isEqualTo(":100000");
  }

  @Test
  void elementsOfACommand() throws IOException {
    assertThat(client.call("ZADD", "zset", new Many(2 * 250_000, i -> i / 2))).isEqualTo(NO_ROOM);
    assertThat(client.call("SADD", "set", Many.names("m", 210_000))).isEqualTo(NO_ROOM);
    assertThat(client.call("EXISTS", "zset", "set")).isEqualTo(":0");
    assertThat(client.call("ZADD", "zset", new Many(2 * 125_000, i -> i / 2))).isEqualTo(":125000");
    assertThat(client.call("SADD", "set", Many.names("m", 155_000))).isEqualTo(":155000");
    assertThat(client.call("RPUSH", "list", Many.names("m", 155_000))).isEqualTo(":155000");
  }

  @Test
  void commandsOfATransaction() throws IOException {
    client.call("MULTI");
    assertThat(forKeys(100_000, "SET", "v")).containsExactlyInAnyOrder("+QUEUED", NO_ROOM);
    assertThat(client.call("EXEC")).startsWith("-EXECABORT");
    assertThat(client.call("EXISTS", "k0")).isEqualTo(":0");
    client.call("MULTI");
    assertThat(forKeys(90_000, "SET", "v")).containsExactly("+QUEUED");
    assertThat(client.call("EXEC")).isEqualTo("*90000");
  }

  @Test
  void lengthOfAValue() throws IOException {
    assertThat(client.call("SET", "k", new Filled(33 * MB))).isEqualTo(NO_ROOM);
    assertThat(client.call("SET", "k", new Filled(300 * MB))).isEqualTo(NO_ROOM);
    assertThat(client.call("EXISTS", "k")).isEqualTo(":0");
    for (int i = 0; i < 4; i++) {
      client.send("SET", "k" + i, new Filled(30 * MB));
    }
    for (int i = 0; i < 4; i++) {
      assertThat(client.read()).isEqualTo("+OK");
    }
    for (int i = 0; i < 12; i++) {
      connect(node).send("GET", "k" + i % 4);
      clients.getLast().flush();
    }
    List<String> replies = new ArrayList<>();
    for (ExtremeClient reader : clients.subList(1, clients.size())) {
      replies.add(reader.read());
    }
    assertThat(replies)
        .contains("$" + 30 * MB)
        .allMatch(reply -> reply.matches("\\$.*|-(OOM|BUSY) node-memory has no room .*"));
  }

  @Test
  void lengthOfKeysPatternsAndNames() throws IOException {
    String tooLong = "-ERR a key can have at most 64 KB";
    assertThat(client.call("SET", new Filled(64 << 10), "v")).isEqualTo("+OK");
    assertThat(client.call("SET", new Filled((64 << 10) + 1), "v")).isEqualTo(tooLong);
    assertThat(client.call("DEL", new Filled(MB))).isEqualTo(":0");
    assertThat(client.call("DEL", new Filled(MB + 1))).isEqualTo(tooLong);
    assertThat(client.call("SET", new Filled(30 * MB), "v")).isEqualTo(tooLong);
    assertThat(
            client.call(
                "EVAL", "redis.call('set', 'k', 1) redis.pcall('set', ('k'):rep(2^16 + 1), 1)", 0))
        .contains("a key can have at most 64 KB");
    assertThat(client.call("EXISTS", "k")).isEqualTo(":0");

    assertThat(client.call("KEYS", new Filled(64 << 10))).isEqualTo("*1");
    for (String command : List.of("KEYS", "PSUBSCRIBE")) {
      assertThat(client.call(command, new Filled((64 << 10) + 1)))
          .isEqualTo("-ERR a pattern can have at most 64 KB");
    }
    assertThat(client.call("SCAN", 0, "MATCH", new Filled(30 * MB))).contains("at most 64 KB");

    assertThat(client.call("CLIENT", "SETNAME", new Filled(4096))).isEqualTo("+OK");
    assertThat(client.call("CLIENT", "SETNAME", new Filled(4097))).contains("at most 4 KB");
  }

  @Test
  void lengthOfAReply() throws IOException {
    assertThat(forKeys(2000, "SET", new Filled(50_000))).containsExactly("+OK");
    assertThat(client.call("MGET", Many.names("k", 2000))).isEqualTo(NO_ROOM);
    assertThat(client.call("MGET", Many.names("k", 1500))).isEqualTo("*1500");

    client.call("HSET", "hash", "f", new Filled(10_000));
    assertThat(client.call("HMGET", "hash", new Many(8000, _ -> "f"))).isEqualTo("*8000");
    Object[] tooLong = {"HMGET", "hash", new Many(30_000, _ -> "f")};
    assertThat(client.call(tooLong)).startsWith("-OOM node-memory has no room for the reply");
    client.call("MULTI");
    client.call("DEL", "k0");
    client.call(tooLong);
    assertThat(client.call("EXEC")).startsWith("-EXECABORT").contains("no room for the reply");
    assertThat(client.call("EXISTS", "k0")).isEqualTo(":1");
  }

  @Test
  void lengthOfABitmapThatIsUsedWhole() throws IOException {
    client.call("SETBIT", "bits", 8L * 30 * MB, 1);
    assertThat(client.call("MGET", "bits")).isEqualTo("*1");
    client.call("SETBIT", "bits", (1L << 32) - 1, 1);
    assertThat(client.call("MGET", "bits", "other")).isEqualTo(NO_ROOM);
    assertThat(client.call("BITOP", "NOT", "other", "bits")).isEqualTo(NO_ROOM);
    assertThat(client.call("GETDEL", "bits")).contains("more than 32 MB");
    assertThat(client.call("BITCOUNT", "bits")).isEqualTo(":2");
  }

  @Test
  void valuesOfTheKeysOfACommand() throws IOException {
    assertThat(forKeys(1500, "SET", new Filled(200_000))).containsExactly("+OK");
    Many all = Many.names("k", 1500);
    assertThat(client.call("EXISTS", all)).isEqualTo(":1500");
    assertThat(client.call("EVAL", "return redis.call('strlen', KEYS[1500])", 1500, all))
        .isEqualTo(":200000");
    client.call("MULTI");
    forKeys(1500, "APPEND", "x");
    assertThat(client.call("EXEC")).startsWith("-EXECABORT").contains("at most 64 MB of values");
    client.call("MULTI");
    forKeys(100, "EXPIRE", 1000);
    client.call("STRLEN", "k99");
    assertThat(client.call("EXEC")).isEqualTo("*101");
    assertThat(client.call("GET", "k99")).isEqualTo("$200000");
    assertThat(client.call("DEL", all)).isEqualTo(":1500");
  }

  @Test
  void subscriptions() throws IOException {
    assertThat(client.call("SUBSCRIBE", Many.names("c", 115_000)))
        .startsWith("-OOM node-memory has no room for more subscriptions");
    assertThat(info(node, "pubsub_channels")).isZero();
    for (int i = 0; i < 100; i++) {
      client.send("SUBSCRIBE", Many.names("c" + i + ":", 1000));
      for (int confirmed = 0; confirmed < 1000; confirmed++) {
        assertThat(client.read()).isEqualTo("*3");
      }
    }
    assertThat(client.call("SUBSCRIBE", Many.names("c", 10_000))).startsWith("-OOM");
    assertThat(connect(node).call("SUBSCRIBE", "c")).isEqualTo("*3");
  }

  @Test
  void watchedKeys() throws IOException {
    for (int i = 0; i < 9; i++) {
      assertThat(client.call("WATCH", Many.names("k" + i + ":", 10_000))).isEqualTo("+OK");
    }
    assertThat(client.call("WATCH", Many.names("k0:", 10_000))).as("again").isEqualTo("+OK");
    assertThat(client.call("WATCH", Many.names("k", 10_000)))
        .startsWith("-OOM node-memory has no room for more watched keys");
    assertThat(connect(node).call("WATCH", "k")).isEqualTo("+OK");
    client.call("UNWATCH");
    assertThat(client.call("WATCH", Many.names("k", 10_000))).isEqualTo("+OK");
  }

  @Test
  void keysOfBlockedClients() throws IOException {
    for (int i = 0; i < 6; i++) {
      connect(node).send("BLPOP", Many.names("q" + i + ":", 9000), 0);
      clients.getLast().flush();
    }
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> info(node, "blocked_clients") == 6);
    assertThat(client.call("BLPOP", Many.names("q", 11_000), 0))
        .startsWith("-OOM node-memory has no room");
    assertThat(client.call("BLPOP", "q", 0.01)).isEqualTo("*-1");
    client.call("RPUSH", "q5:8999", "job");
    assertThat(clients.getLast().read()).isEqualTo("*2");
  }

  @Test
  void workersThatWaitHoldNoMemoryForWork() throws IOException {
    for (int i = 0; i < 100; i++) {
      connect(node).send("BRPOP", Many.names("q", 32), 0);
      clients.getLast().flush();
    }
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> info(node, "blocked_clients") == 100);
    assertThat(info(node, "mem_clients_normal")).isLessThan(100 * 32 * 1000);
  }

  @Test
  void scriptThatRenewsOrDeletesManyValues() throws IOException {
    assertThat(forKeys(10_000, "SET", new Filled(4000))).containsExactly("+OK");
    String script = "local n = 0 for i = 0, ARGV[1] - 1 do n = n + redis.call(%s) end return n";
    assertThat(client.call("EVAL", script.formatted("'expire', 'k' .. i, 1000"), 0, 6500))
        .isEqualTo(":6500");
    assertThat(client.call("EVAL", script.formatted("'del', 'k' .. i"), 0, 10_000))
        .isEqualTo(":10000");
  }

  @Test
  void trackedKeys() throws IOException {
    client.call("HELLO", 3);
    client.call("CLIENT", "TRACKING", "ON");
    for (int i = 1; i <= 150; i++) {
      assertThat(client.call("EXISTS", Many.names("k" + i + ":", 1000))).isEqualTo(":0");
      if (i == 70) {
        assertThat(info(node, "tracking_total_keys")).isEqualTo(70_000);
      }
    }
    assertThat(info(node, "tracking_total_keys")).isBetween(70_000L, 80_000L);
  }

  @Test
  void trackedPrefixes() throws IOException {
    Many prefixes = new Many(20_000, i -> i % 2 == 0 ? "PREFIX" : i + ":");
    assertThat(client.call("CLIENT", "TRACKING", "ON", "BCAST", prefixes)).isEqualTo("+OK");
    assertThat(client.call("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "more"))
        .contains("at most 10000 prefixes");
  }

  /** The replies to writes wait for their commit, after reads have needed large buffers. */
  @Test
  void manyConnectionsWithShortPipelines() throws IOException {
    Filled session = new Filled(2000);
    try (RondoProcess durable = RondoProcess.startWithMemory("512mb", "--appendfsync", "always")) {
      List<ExtremeClient> many = new ArrayList<>();
      for (int i = 0; i < 2500; i++) {
        many.add(connect(durable));
      }
      many.getFirst().call("SET", "session", session);
      assertPipelines(many, "$2000", 20, "GET", "session");
      assertPipelines(many, "+OK", 10, "SET", "other", session);
      assertThat(durable.outputTail(MB)).doesNotContain("OutOfMemoryError");
    }
  }

  private static void assertPipelines(
      List<ExtremeClient> many, String reply, int length, Object... command) throws IOException {
    for (ExtremeClient each : many) {
      for (int i = 0; i < length; i++) {
        each.send(command);
      }
      each.flush();
    }
    for (ExtremeClient each : many) {
      for (int i = 0; i < length; i++) {
        assertThat(each.read()).isEqualTo(reply);
      }
    }
  }

  @Test
  void keysAndValuesInACluster() throws IOException {
    try (RondoCluster cluster =
        RondoCluster.startWithMemory(
            3, "512mb", "--cluster-request-timeout", RondoCluster.PATIENCE_MILLIS)) {
      client = connect(cluster.node(0));
      assertThat(client.call("MSET", Many.pairs("k", 40_000, "v"))).isEqualTo(NO_ROOM);
      assertThat(client.call("MSET", Many.pairs("k", 35_000, "v"))).isEqualTo("+OK");
      assertThat(client.call("SET", "k0", new Filled(16 * MB))).isEqualTo(NO_ROOM);
      assertThat(client.call("SET", "k0", new Filled(14 * MB))).isEqualTo("+OK");
      assertThat(forKeys(200, "SET", new Filled(200_000))).containsExactly("+OK");
      for (RondoProcess each : cluster.nodes()) {
        assertThat(connect(each).call("MGET", Many.names("k", 200))).isEqualTo("*200");
      }
      assertThat(client.call("DEL", Many.names("k", 200))).isEqualTo(":200");

      // more than the heap, in many parts that each fit
      assertThat(forKeys(20_000, "SET", new Filled(10_000))).containsExactly("+OK");
      assertThat(client.call("EXISTS", Many.names("k", 20_000))).isEqualTo(":20000");
      assertThat(client.call("MGET", Many.names("k", 20_000)))
          .containsPattern("at most 64 MB of values|has no room");
      assertThat(client.call("MGET", Many.names("k", 2000))).isEqualTo("*2000");
      for (ExtremeClient each : clients) {
        each.close();
      }
      cluster.nodes().forEach(MemoryLimitsTest::awaitNoCharge);
    }
  }
}
