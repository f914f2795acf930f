package dev.rondo.compat.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisProcess;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code rondo import} and {@code rondo export}, with a real Redis. */
class MigrationTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int FEW_KEYS = Effort.of(50, 3_000);

  /** More than one page of a scan. */
  private static final int MANY_KEYS = Effort.of(1_100, 3_000);

  private static final String PASSWORD = "p@ss:w/o#rd %41";
  private static final String NO_DIFFERENCE = "no difference in keys, types, values and expiries";

  /** What is read of each type; streams with their groups. */
  private static final Map<String, String> READS =
      Map.of(
          "string", "GET",
          "list", "LRANGE 0 -1",
          "set", "SORT ALPHA",
          "zset", "ZRANGE 0 -1 WITHSCORES",
          "hash", "HGETALL",
          "stream", "XINFO GROUPS");

  /** 2 MB that cannot be compressed. */
  private static final String RANDOM_TEXT =
      new Random(1)
          .ints(1 << 21, 0, 256)
          .collect(
              StringBuilder::new, (text, each) -> text.append((char) each), StringBuilder::append)
          .toString();

  private static RondoProcess rondo;

  private final List<RunningCopy> following = new ArrayList<>();

  @TempDir Path directory;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    rondo = RondoProcess.start();
  }

  @AfterAll
  static void stop() {
    if (rondo != null) {
      rondo.close();
    }
  }

  @AfterEach
  void reset() {
    following.forEach(RunningCopy::close);
    try (RawClient client = RawClient.connect(rondo.address(), LIMIT)) {
      run(client, "FLUSHALL", "FUNCTION FLUSH", "CONFIG SET proto-max-bulk-len 512mb");
    }
  }

  /** By default, Redis lets a new replica wait for five seconds. */
  private static RedisProcess startRedis(String... options) {
    List<String> all = new ArrayList<>(List.of("--repl-diskless-sync-delay", "" + Effort.of(0, 5)));
    all.addAll(List.of(options));
    return RedisProcess.start(all.toArray(String[]::new));
  }

  static void run(RawClient client, String... commands) {
    for (String command : commands) {
      Reply reply = client.call(command.split(" "));
      assertThat(reply.isError()).as("%s: %s", command, reply).isFalse();
    }
  }

  private static void fill(RawClient client, int keys) {
    run(
        client,
        "SET string v",
        "SET session data PX 5000000",
        "SET gone v",
        "RPUSH list a b c",
        "SADD set 1 x",
        "ZADD zset 1.5 a -inf b",
        "HSET hash f v",
        "XADD stream 1-1 f v",
        "XADD stream 2-1 f v",
        "XGROUP CREATE stream group 0",
        "XREADGROUP GROUP group me COUNT 1 STREAMS stream >",
        "SELECT 3",
        "SET string other",
        "SET flushed v",
        "SELECT 0");
    client.callAll(
        IntStream.range(0, keys).mapToObj(i -> List.of("SET", "key:" + i, "value " + i)));
  }

  /** All keys of the databases that are used, with values and expiries. */
  private static Map<String, String> contents(RawClient client) {
    Map<String, String> contents = new TreeMap<>();
    for (int database : List.of(0, 3)) {
      client.call("SELECT", Integer.toString(database));
      List<String> keys = client.call("KEYS", "*").children().stream().map(Reply::string).toList();
      List<Reply> types = client.callAll(keys.stream().map(key -> List.of("TYPE", key)));
      List<Reply> values =
          client.callAll(
              IntStream.range(0, keys.size())
                  .mapToObj(i -> read(keys.get(i), types.get(i).string())));
      List<Reply> expiries = client.callAll(keys.stream().map(key -> List.of("PEXPIRETIME", key)));
      for (int i = 0; i < keys.size(); i++) {
        contents.put(
            database + "/" + keys.get(i), values.get(i).encode() + expiries.get(i).integer());
      }
    }
    client.call("SELECT", "0");
    return contents;
  }

  private static List<String> read(String key, String type) {
    List<String> read =
        new ArrayList<>(List.of(Objects.requireNonNull(READS.get(type)).split(" ")));
    read.add(type.equals("stream") ? 2 : 1, key);
    return read;
  }

  private static String url(RedisUnderTest redis) {
    return "redis://:p%40ss:w/o#rd %2541@127.0.0.1:" + redis.port();
  }

  private static String port(RedisUnderTest server) {
    return Integer.toString(server.port());
  }

  private RunningCopy follow(String... words) throws IOException {
    RunningCopy copy = RunningCopy.following(directory, words);
    following.add(copy);
    return copy;
  }

  @Test
  void changesAreFollowedUntilTheUserPressesEnter() throws IOException, InterruptedException {
    try (RedisProcess redis = startRedis("--requirepass", PASSWORD);
        RawClient here = redis.connect();
        RawClient there = rondo.connect()) {
      here.call("AUTH", PASSWORD);
      fill(here, MANY_KEYS);
      here.call(
          "FUNCTION",
          "LOAD",
          "#!lua name=l\nredis.register_function('f', function() return 7 end)");
      RunningCopy command = follow("import", url(redis), "--port", port(rondo));

      run(
          here,
          "DEL gone",
          "INCR counter",
          "INCR counter",
          "LPOP list",
          "RENAME string renamed",
          "PEXPIRE hash 9000000",
          "PERSIST session",
          "MOVE set 3",
          "COPY zset copied DB 3",
          "MULTI",
          "INCR counter",
          "SETRANGE key:7 2 x",
          "EXEC",
          "XACK stream group 1-1",
          "SELECT 3",
          "DEL flushed",
          "SELECT 0");
      here.call("EVAL", "redis.call('SET', KEYS[1], 'by a script')", "1", "scripted");

      assertThat(command.pressEnter()).as(command::output).isZero();
      assertThat(command.output()).contains(NO_DIFFERENCE);
      assertThat(contents(there)).isEqualTo(contents(here));
      assertThat(there.call("GET", "counter").string()).isEqualTo("3");
      assertThat(there.call("FCALL", "f", "0").integer()).isEqualTo(7);
    }
  }

  @Test
  void manyChangesDoNotDelayTheEnd() throws IOException, InterruptedException {
    try (RedisProcess redis = startRedis();
        RawClient here = redis.connect();
        RawClient there = rondo.connect()) {
      String source = "redis://127.0.0.1:" + redis.port();
      RunningCopy command = follow("import", source, "--port", port(rondo));
      String scans = scansOf(here);

      // their names alone are more than the command remembers
      String longName = "x".repeat(20_000);
      for (int i = 1; i <= Effort.of(1_750, 2_500); i++) {
        String key = longName + i;
        here.call("SET", key, "v");
        if (i % 250 == 0) {
          Awaitility.await().atMost(LIMIT).until(() -> there.call("EXISTS", key).integer() == 1);
        }
      }

      assertThat(command.pressEnter()).as(command::output).isZero();
      assertThat(command.output()).contains(NO_DIFFERENCE);
      assertThat(scansOf(here)).as("not all keys are compared again").isEqualTo(scans);
    }
  }

  private static String scansOf(RawClient redis) {
    return redis
        .call("INFO", "commandstats")
        .string()
        .lines()
        .filter(line -> line.startsWith("cmdstat_scan:"))
        .map(line -> line.substring(0, line.indexOf(',')))
        .findFirst()
        .orElse("");
  }

  @Test
  void aKilledImportGoesOnAndForgetsWhatTheSourceHasLost() throws IOException {
    try (RedisProcess redis = startRedis();
        RawClient here = redis.connect();
        RawClient there = rondo.connect()) {
      fill(here, FEW_KEYS);
      String source = "redis://127.0.0.1:" + redis.port();
      String[] words = {"import", source, "--port", port(rondo), "--once"};
      follow("import", source, "--port", port(rondo)).close();
      run(here, "DEL key:1", "SET key:2 changed", "SELECT 3", "FLUSHDB", "SELECT 0");

      Program.Result result = RondoProcess.command(LIMIT, words);

      assertThat(result.exitCode()).as(result.output()).isZero();
      assertThat(contents(there)).isEqualTo(contents(here)).hasSizeGreaterThan(FEW_KEYS);
      // the target is complete, and so belongs to the application
      Program.Result again = RondoProcess.command(LIMIT, words);
      assertThat(again.exitCode()).isEqualTo(1);
      assertThat(again.output()).contains("keys already: --replace");
    }
  }

  @Test
  void aRedisThatAcceptsNoReplicasIsFollowedByItsEvents() throws IOException, InterruptedException {
    try (RedisProcess redis =
            startRedis("--rename-command", "PSYNC", "", "--notify-keyspace-events", "KA");
        RawClient here = redis.connect();
        RawClient there = rondo.connect()) {
      fill(here, FEW_KEYS);
      RunningCopy command =
          follow("import", "redis://127.0.0.1:" + redis.port(), "--port", port(rondo));
      run(here, "SET new v");
      Awaitility.await().atMost(LIMIT).until(() -> there.call("EXISTS", "new").integer() == 1);
      run(here, "FLUSHDB", "SET last v");

      assertThat(command.pressEnter()).as(command::output).isZero();
      assertThat(contents(there)).isEqualTo(contents(here));
    }
  }

  @Test
  void dumpFilesAreImportedUnlessTheyAreDamaged() throws IOException {
    try (RedisProcess redis = startRedis();
        RawClient here = redis.connect();
        RawClient there = rondo.connect()) {
      fill(here, MANY_KEYS);
      here.call("SAVE");
      byte[] dump = Files.readAllBytes(redis.dataDirectory().resolve("dump.rdb"));
      dump[dump.length / 2]++;
      Path damaged = Files.write(directory.resolve("damaged.rdb"), dump);

      Program.Result refused =
          RondoProcess.command(LIMIT, "import", damaged.toString(), "--port", port(rondo));
      assertThat(refused.exitCode()).isEqualTo(1);
      assertThat(refused.output()).contains("damaged.rdb is damaged: its checksum is wrong");
      assertThat(there.call("DBSIZE").integer()).isZero();

      Program.Result result =
          RondoProcess.command(
              LIMIT,
              "import",
              redis.dataDirectory().resolve("dump.rdb").toString(),
              "--port",
              port(rondo));
      assertThat(result.exitCode()).as(result.output()).isZero();
      assertThat(result.output()).contains(NO_DIFFERENCE);
      assertThat(contents(there)).isEqualTo(contents(here));
    }
  }

  @Test
  void aValueThatIsTooLargeForTheTargetIsNamedAndStopsNothing() {
    try (RedisProcess redis = startRedis();
        RawClient here = redis.connect();
        RawClient there = rondo.connect()) {
      fill(here, FEW_KEYS);
      here.call("SETRANGE", "large", "0", RANDOM_TEXT);
      run(there, "CONFIG SET proto-max-bulk-len 1mb");

      Program.Result result =
          RondoProcess.command(
              LIMIT,
              "import",
              "redis://127.0.0.1:" + redis.port(),
              "--port",
              port(rondo),
              "--once",
              "--whole-keys");

      assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
      assertThat(result.output()).contains("1 keys were not copied:").contains("  0/large: ");
      run(here, "DEL large");
      assertThat(contents(there)).isEqualTo(contents(here));
    }
  }

  @Test
  void exportNamesWhatRedisDoesNotKnow() {
    try (RedisProcess redis = startRedis("--requirepass", PASSWORD);
        RawClient here = rondo.connect();
        RawClient there = redis.connect()) {
      there.call("AUTH", PASSWORD);
      fill(here, MANY_KEYS);
      run(here, "HSET expiring f v g w", "HEXPIRE expiring 1000 FIELDS 1 f");

      Program.Result result =
          RondoProcess.command(
              LIMIT, "export", url(redis), "--port", port(rondo), "--once", "--whole-keys");

      assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
      assertThat(result.output()).contains("0/expiring: the target does not support the expiry");
      assertThat(contents(there)).isEqualTo(contents(here)).containsKey("0/expiring");
    }
  }

  @Test
  void sourceWithoutFunctionCommandIsCopied() {
    try (RedisProcess redis = startRedis("--rename-command", "FUNCTION", "");
        RawClient here = redis.connect();
        RawClient there = rondo.connect()) {
      fill(here, FEW_KEYS);
      Program.Result result =
          RondoProcess.command(
              LIMIT,
              "import",
              "redis://127.0.0.1:" + redis.port(),
              "--port",
              port(rondo),
              "--once");
      assertThat(result.exitCode()).as(result.output()).isZero();
      assertThat(result.output()).contains("does not show its functions");
      assertThat(contents(there)).isEqualTo(contents(here));
    }
  }

  private static RedisProcess clusterNode(int busPort) {
    return startRedis(
        "--cluster-enabled",
        "yes",
        "--cluster-port",
        Integer.toString(busPort),
        "--repl-diskless-sync-delay",
        "0");
  }

  private static void awaitText(RawClient client, String command, String text) {
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> client.call(command.split(" ")).encode().contains(text));
  }

  @Test
  void importFailsAfterFailoverOfItsSourceAndResumes() throws IOException, InterruptedException {
    List<Integer> busPorts = RondoCluster.freePorts(2);
    try (RedisProcess first = clusterNode(busPorts.get(0));
        RedisProcess second = clusterNode(busPorts.get(1));
        RawClient master = first.connect();
        RawClient replica = second.connect();
        RawClient there = rondo.connect()) {
      run(
          master,
          "CLUSTER ADDSLOTSRANGE 0 16383",
          "CLUSTER MEET 127.0.0.1 " + second.port() + " " + busPorts.get(1));
      awaitText(replica, "CLUSTER NODES", "0-16383");
      run(replica, "CLUSTER REPLICATE " + master.call("CLUSTER", "MYID").string());
      awaitText(replica, "INFO replication", "master_link_status:up");
      awaitText(master, "CLUSTER INFO", "cluster_state:ok");
      run(master, "SET changed old");
      String source = "redis://127.0.0.1:" + first.port();
      RunningCopy command = follow("import", source, "--port", port(rondo));

      run(replica, "CLUSTER FAILOVER TAKEOVER");
      awaitText(master, "INFO replication", "master_link_status:up");
      awaitText(replica, "SET changed new", "+OK");
      assertThat(command.awaitExit()).isEqualTo(1);
      assertThat(command.output())
          .contains("has changed its masters")
          .doesNotContain(NO_DIFFERENCE);

      Program.Result again =
          RondoProcess.command(LIMIT, "import", source, "--port", port(rondo), "--once");
      assertThat(again.exitCode()).as(again.output()).isZero();
      assertThat(there.call("GET", "changed").string()).isEqualTo("new");
    }
  }

  @Test
  void singleNodeLoadsTheDumpInItsDirectoryOnce() throws IOException {
    try (RedisProcess redis = startRedis();
        RawClient here = redis.connect()) {
      fill(here, FEW_KEYS);
      here.callAll(
          IntStream.range(0, 30_000)
              .mapToObj(i -> List.of("RPUSH", "large", Integer.toHexString(i * 1_640_531_527))));
      here.call(
          "FUNCTION",
          "LOAD",
          "#!lua name=l\nredis.register_function('f', function() return 7 end)");
      here.call("SAVE");
      Path original = redis.dataDirectory().resolve("dump.rdb");
      Path dump = Files.copy(original, directory.resolve("dump.rdb"));

      try (RondoProcess node = RondoProcess.start("--dir", directory.toString())) {
        try (RawClient there = node.connect()) {
          assertThat(contents(there)).isEqualTo(contents(here));
          assertThat(there.call("FCALL", "f", "0").integer()).isEqualTo(7);
          run(there, "FLUSHALL");
        }
        node.kill9();
        node.restart();
        try (RawClient there = node.connect()) {
          assertThat(contents(there)).isEmpty();
        }
        assertThat(dump).hasSameBinaryContentAs(original);

        // as after a load that was interrupted
        node.stop();
        Files.createFile(directory.resolve("LOADING"));
        node.restart();
        try (RawClient there = node.connect()) {
          assertThat(contents(there)).isEqualTo(contents(here));
        }
      }
    }
  }

  @Test
  void nodeNamesTheImportIfAnAppendOnlyFileIsNewer() throws IOException {
    Files.setLastModifiedTime(
        Files.writeString(directory.resolve("dump.rdb"), "old"), FileTime.fromMillis(0));
    Files.writeString(
        Files.createDirectory(directory.resolve("appendonlydir"))
            .resolve("appendonly.aof.1.incr.aof"),
        "new");
    assertThatThrownBy(() -> RondoProcess.start("--dir", directory.toString()).close())
        .hasStackTraceContaining("rondo import redis://");
    assertThat(directory.toFile().list()).containsOnly("dump.rdb", "appendonlydir");
  }

  @Test
  void nodeOfClusterNamesTheImport() throws IOException {
    Path dump = Files.writeString(directory.resolve("dump.rdb"), "any");
    assertThatThrownBy(() -> RondoCluster.start(1, "--dir", directory.toString()).close())
        .hasStackTraceContaining("rondo import " + dump);
  }
}
