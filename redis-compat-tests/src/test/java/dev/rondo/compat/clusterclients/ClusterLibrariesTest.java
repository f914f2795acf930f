package dev.rondo.compat.clusterclients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.rondo.compat.apps.ExpressApplication;
import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisProcess;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Prerequisites;
import io.lettuce.core.ReadFrom;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The table in CLIENTS.md. An operation may fail while a client reconnects, but no answer may be
 * wrong.
 */
@Timeout(600)
class ClusterLibrariesTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final List<String> KEYS = named("session", 60);
  private static final int CHANNELS = 20;
  private static final String PYTHON =
      System.getenv().getOrDefault("REDIS_PY_PYTHON", "../.redis-py/bin/python");

  private final Map<String, ClusterLibrary> libraries = new LinkedHashMap<>();
  private final List<RedisUnderTest> nodes = new ArrayList<>();
  private List<Integer> directPorts = List.of();
  private boolean startsAtDirectPort;

  /** For a library that cannot receive its own messages, the one to whose channels it publishes. */
  private final Map<String, String> receivers = new HashMap<>();

  @BeforeAll
  static void requireLibraries() {
    RondoProcess.requirePackaged();
    ExpressApplication.requireNode();
    Prerequisites.requireProgram("php");
    Prerequisites.require(
        Program.run(LIMIT, "", List.of("php", "--ri", "redis")).exitCode() == 0,
        "phpredis is not installed");
    Prerequisites.require(
        Files.isExecutable(Path.of(PYTHON)),
        "redis-py is not installed, see scripts/dev/install-redis-py");
  }

  @AfterEach
  void close() {
    try {
      libraries.values().forEach(ClusterLibrary::close);
    } finally {
      nodes.forEach(RedisUnderTest::close);
    }
  }

  /** The clients that connect during the restart know only two masters. */
  @ParameterizedTest(name = "cluster-as-one-server {0}")
  @ValueSource(strings = {"no", "yes"})
  void allGetCompleteAnswersBeforeAndAfterARestart(String asOneServer) throws IOException {
    RondoCluster cluster =
        startRondo(3, "--pubsub-counts", "node", "--cluster-as-one-server", asOneServer);
    startsAtDirectPort = asOneServer.equals("yes");
    checkFreshClients();

    cluster.node(1).shutDown();
    connect("-late");
    cluster.node(1).restart();
    awaitRedirections(cluster);
    forEach(this::checkListings); // before a redirection has refreshed any map
    // Redisson loses some subscriptions when a master's slots pass to existing masters
    receivers.put("Redisson", "Redisson-late");
    forEach(this::checkCommands);
  }

  @ParameterizedTest(name = "cluster-as-one-server {0}")
  @ValueSource(strings = {"no", "yes"})
  void lettuceFindsAReplicaOnlyInClusterNodes(String asOneServer) {
    startRondo(2, "--cluster-nodes-replicas", "yes", "--cluster-as-one-server", asOneServer);
    startsAtDirectPort = asOneServer.equals("yes");
    fill();
    try (ClusterLibrary lettuce = new LettuceLibrary(seedPort(), ReadFrom.REPLICA)) {
      assertThat(KEYS.stream().map(lettuce::replicaRead)).isEqualTo(KEYS);
      assertThat(lettuce.replicaScan()).hasSameElementsAs(KEYS);
      assertThat(lettuce.keys()).containsExactlyInAnyOrderElementsOf(KEYS);
    }
  }

  @Test
  @Tag("slow")
  void redisClusterGivesTheSameAnswers() throws IOException {
    Prerequisites.requireProgram("redis-cli");
    List<String> create = new ArrayList<>(List.of("redis-cli", "--cluster", "create"));
    for (int busPort : RondoCluster.freePorts(6)) {
      RedisProcess redis =
          RedisProcess.startVersion8("--cluster-enabled", "yes", "--cluster-port", "" + busPort);
      nodes.add(redis);
      create.add("127.0.0.1:" + redis.port());
    }
    create.addAll(List.of("--cluster-replicas", "1", "--cluster-yes"));
    assertThat(Program.run(LIMIT, "", create).output()).contains("All 16384 slots covered");
    for (RedisUnderTest node : nodes) {
      await("each range has a replica")
          .until(() ->
              call(node, "CLUSTER", "SLOTS").children().stream()
                      .filter(range -> range.children().size() == 4)
                      .count()
                  == 3);
    }
    checkFreshClients();
  }

  private void checkFreshClients() throws IOException {
    fill();
    connect("");
    forEach((name, library) ->
        assertThat(answer(name, library::keys)).as(name).containsExactlyInAnyOrderElementsOf(KEYS));
    forEach(this::checkListings);
    forEach(this::checkCommands);
  }

  private RondoCluster startRondo(int size, String... options) {
    directPorts = RondoCluster.freePorts(size);
    RondoCluster cluster =
        RondoCluster.start(
            size,
            i ->
                List.of(
                    "--direct-port",
                    "" + directPorts.get(i),
                    "--cluster-request-timeout",
                    RondoCluster.PATIENCE_MILLIS,
                    "--shutdown-drain-time",
                    "0"),
            options);
    nodes.addAll(cluster.nodes());
    awaitRedirections(cluster);
    return cluster;
  }

  /** Waits until each node redirects to all others. */
  private void awaitRedirections(RondoCluster cluster) {
    cluster.awaitAllUp();
    for (int port : directPorts) {
      try (RawClient client =
          RawClient.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), LIMIT)) {
        String[] others =
            directPorts.stream()
                .filter(other -> other != port)
                .map(other -> ":" + other)
                .toArray(String[]::new);
        await("redirections")
            .untilAsserted(() ->
                assertThat(client.callAll(KEYS.stream().map(key -> List.of("GET", key))).toString())
                    .contains(others));
      }
    }
  }

  /** Each key's value is its name. In Redis Cluster, all nodes but one refuse a key. */
  private void fill() {
    for (RedisUnderTest node : nodes) {
      try (RawClient client = node.connect()) {
        client.callAll(KEYS.stream().map(key -> List.of("SET", key, key)));
        client.call("WAIT", "1", "0");
      }
    }
  }

  private int seedPort() {
    return startsAtDirectPort ? directPorts.getFirst() : nodes.getFirst().port();
  }

  private void connect(String suffix) throws IOException {
    int port = seedPort();
    libraries.put("Jedis" + suffix, new JedisLibrary(port));
    libraries.put("Lettuce" + suffix, new LettuceLibrary(port, ReadFrom.REPLICA_PREFERRED));
    libraries.put("Redisson" + suffix, new RedissonLibrary(port));
    String script = ExpressApplication.install().resolve("cluster.js").toString();
    for (String name :
        List.of("ioredis", "ioredis-5", "node-redis", "node-redis-5", "valkey-glide")) {
      libraries.put(name + suffix, new ExternalLibrary("node", script, name, "" + port));
    }
    libraries.put(
        "redis-py" + suffix, new ExternalLibrary(PYTHON, "src/test/python/cluster.py", "" + port));
    receivers.put("phpredis" + suffix, "Jedis"); // its cluster client has no SSUBSCRIBE
    libraries.put(
        "phpredis" + suffix,
        new ExternalLibrary(
            "php", "-d", "display_errors=stderr", "src/test/php/cluster.php", "" + port));
    forEach((name, library) -> {
      if (name.endsWith(suffix) && !receivers.containsKey(name)) {
        named(name, CHANNELS).forEach(library::subscribe);
      }
    });
  }

  private void checkListings(String name, ClusterLibrary library) {
    assertThat(answer(name, library::scan)).as("SCAN of " + name).hasSameElementsAs(KEYS);
    assertThat(answer(name, library::keys)).as("KEYS of " + name).hasSameElementsAs(KEYS);
    assertThat(answer(name, library::replicaScan))
        .as("scan with replicas of " + name)
        .hasSameElementsAs(KEYS);
  }

  private void checkCommands(String name, ClusterLibrary library) {
    assertThat(answer(name, () -> KEYS.stream().map(library::replicaRead).toList()))
        .as("replica reads of " + name)
        .isEqualTo(KEYS);
    assertThat(answer(name, () -> KEYS.stream().map(library::script).toList()))
        .as("scripts of " + name)
        .isEqualTo(KEYS);

    String receiver = receivers.getOrDefault(name, name);
    List<String> channels = named(receiver, CHANNELS);
    ClusterLibrary subscriber = libraries.get(receiver);
    await(name + " subscribes once")
        .ignoreExceptions()
        .untilAsserted(() -> {
          subscriber.takeMessages(); // redis-py reconnects only while it reads
          assertThat(subscribed(receiver)).containsExactlyInAnyOrderElementsOf(channels);
        });
    channels.forEach(library::publish);
    List<String> messages = new ArrayList<>();
    await(name + " gets each message once")
        .untilAsserted(() -> {
          messages.addAll(subscriber.takeMessages());
          assertThat(messages).containsExactlyInAnyOrderElementsOf(channels);
        });
  }

  /** A library's channels, once for each node on which it has subscribed to them. */
  private List<String> subscribed(String name) {
    return nodes.stream()
        .flatMap(node -> call(node, "PUBSUB", "SHARDCHANNELS", name + ":*").children().stream())
        .map(Reply::string)
        .toList();
  }

  private void forEach(BiConsumer<String, ClusterLibrary> check) {
    assertAll(
        libraries.entrySet().stream()
            .map(each -> () -> check.accept(each.getKey(), each.getValue())));
  }

  /** The first answer that is not an error. */
  private static List<String> answer(String name, Callable<List<String>> operation) {
    List<String> answer = new ArrayList<>();
    await(name)
        .untilAsserted(
            () -> assertThatCode(() -> answer.addAll(operation.call())).doesNotThrowAnyException());
    return answer;
  }

  private static ConditionFactory await(String what) {
    return Awaitility.await(what)
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100))
        .dontCatchUncaughtExceptions();
  }

  private static Reply call(RedisUnderTest node, String... command) {
    try (RawClient client = node.connect()) {
      return client.call(command);
    }
  }

  private static List<String> named(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + ":" + i).toList();
  }
}
