package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.compat.support.ThinkTime;
import dev.rondo.storage.Effort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.args.ClientPauseMode;
import redis.clients.jedis.params.SetParams;

/**
 * Three nodes under writes are backed up twice; what they had exists again on one node, and in a
 * cluster of two.
 */
class BackupTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int STRINGS = Effort.of(1_100, 4_000);
  private static final int OTHER_KEYS = 9;
  private static final int FIELDS = 2_000;
  private static final int VALUE_BYTES = Effort.of(720, 300);
  @TempDir Path backups;

  /** Writes numbers to keys of its own, one after another. */
  private static final class Writer implements AutoCloseable {
    private final AtomicBoolean stop = new AtomicBoolean();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final CompletableFuture<Void> end;

    Writer(RondoProcess node) {
      end = CompletableFuture.runAsync(() -> write(node.port()), Thread::startVirtualThread);
    }

    private void write(int port) {
      try (Jedis jedis = connect(port)) {
        while (!stop.get()) {
          int number = acknowledged.get() + 1;
          jedis.set("live:" + number, Integer.toString(number));
          acknowledged.set(number);
          ThinkTime.pass();
        }
      }
    }

    @Override
    public void close() {
      stop.set(true);
      end.join();
    }
  }

  private static Jedis connect(int port) {
    return new Jedis("127.0.0.1", port, (int) LIMIT.toMillis());
  }

  @Test
  void backupIsRestoredToClusterOfOtherSize() {
    RondoProcess.requirePackaged();
    try (RondoCluster three = RondoCluster.startPatient(3, "--backup-dir", backups.toString())) {
      Map<String, Object> before;
      int acknowledged;
      String first;
      try (Jedis jedis = connect(three.node(0).port())) {
        fill(jedis);
        awaitFilled(three);
        before = contents(jedis);
        try (Writer writer = new Writer(three.node(1))) {
          Awaitility.await()
              .atMost(LIMIT)
              .until(() -> writer.acknowledged.get() > Effort.of(5, 100));
          acknowledged = writer.acknowledged.get();
          first = nameOf(backup(three.node(2)));
          int during = writer.acknowledged.get();
          Awaitility.await()
              .atMost(LIMIT)
              .until(() -> writer.acknowledged.get() > during + Effort.of(3, 10));
        }
        jedis.set("string:1", "changed");
        jedis.del("string:2");
        jedis.hset("hash", "field:1", "changed");
        // the store itself may have rewritten young files meanwhile, but not again and again
        Awaitility.await("a backup that copies little")
            .atMost(LIMIT)
            .pollInterval(Duration.ofSeconds(1))
            .until(() -> copiedShare(backup(three.node(0))) < 0.25);
      }
      onOneNode(first, before, acknowledged);
    }
    onTwoNodes();
  }

  /** A node that the others gave up has a key that they miss, and an older version of another. */
  @Test
  void aNodeThatDoesNotRunGivesWhatItAloneHas() {
    RondoProcess.requirePackaged();
    try (RondoProcess survivor = RondoProcess.start();
        Jedis there = connect(survivor.port())) {
      RondoProcess lost = RondoProcess.start();
      try (Jedis jedis = connect(lost.port())) {
        jedis.set("both", "older");
        jedis.set("only here", "v");
      }
      lost.kill9();
      there.set("both", "newer");
      Program.Result result =
          RondoProcess.command(
              LIMIT,
              "restore",
              "--data-dir",
              lost.dataDirectory().toString(),
              "--to",
              "127.0.0.1:" + survivor.port(),
              "--merge");
      assertThat(result.exitCode()).as(result.output()).isZero();
      assertThat(there.get("only here")).isEqualTo("v");
      assertThat(there.get("both")).isEqualTo("newer");
      lost.close();
    }
  }

  @Test
  void aNodeWithoutConfigIsBackedUpAndRestored() throws IOException {
    RondoProcess.requirePackaged();
    Path file = Files.writeString(backups.resolve("redis.conf"), "rename-command CONFIG \"\"\n");
    try (RondoProcess node =
            RondoProcess.start("--config", file.toString(), "--backup-dir", backups.toString());
        Jedis jedis = connect(node.port())) {
      long started = jedis.lastsave();
      jedis.set("session", "v");
      Awaitility.await()
          .atMost(LIMIT)
          .until(() -> Long.parseLong(jedis.time().getFirst()) > started);
      backup(node);
      assertThat(jedis.lastsave()).isGreaterThan(started);

      jedis.flushAll();
      assertThat(restore(node).output()).contains("1 were written");
      assertThat(jedis.get("session")).isEqualTo("v");
    }
  }

  @Test
  void aTerminatedRestoreLeavesNoFiles(@TempDir Path work) throws Exception {
    RondoProcess.requirePackaged();
    try (RondoProcess node = RondoProcess.start("--backup-dir", backups.toString());
        Jedis jedis = connect(node.port())) {
      jedis.set("session", "v");
      backup(node);
      jedis.clientPause(LIMIT.toMillis(), ClientPauseMode.WRITE);
      Process restore =
          new ProcessBuilder(
                  "../scripts/rondo",
                  "restore",
                  "--replace",
                  "--from=" + backups,
                  "--work-dir=" + work,
                  "--port=" + node.port())
              .start();
      try {
        Awaitility.await().atMost(LIMIT).until(() -> jedis.clientList().contains("cmd=backup|put"));
        assertThat(work).isNotEmptyDirectory();
      } finally {
        restore.destroy();
        restore.waitFor();
      }
      assertThat(work).isEmptyDirectory();
    }
  }

  /** Backs up all nodes, and returns the command's output. */
  private static String backup(RondoProcess node) {
    Program.Result result =
        RondoProcess.command(
            LIMIT, "backup", "--port", Integer.toString(node.port()), "--all-nodes", "--json");
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output();
  }

  private static String nameOf(String told) {
    Matcher name = Pattern.compile("\"name\":\"(\\w+)\"").matcher(told);
    assertThat(name.find()).as(told).isTrue();
    return name.group(1);
  }

  private static double copiedShare(String told) {
    return (double) sum("\"copied-bytes\":(\\d+)", told) / sum("\"bytes\":(\\d+)", told);
  }

  private static long sum(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .sum();
  }

  private Program.Result restore(RondoProcess node, String... more) {
    List<String> words =
        new ArrayList<>(
            List.of("restore", "--from", backups.toString(), "--to", "127.0.0.1:" + node.port()));
    words.addAll(List.of(more));
    return RondoProcess.command(LIMIT, words.toArray(new String[0]));
  }

  private void onOneNode(String name, Map<String, Object> before, int acknowledged) {
    try (RondoProcess one = RondoProcess.start();
        Jedis jedis = connect(one.port())) {
      Program.Result result = restore(one, "--name", name);
      assertThat(result.exitCode()).as(result.output()).isZero();
      assertThat(contents(jedis)).containsAllEntriesOf(before).hasSameSizeAs(before);
      for (int i = 1; i <= acknowledged; i++) {
        assertThat(jedis.get("live:" + i)).isEqualTo(Integer.toString(i));
      }
      assertThat(jedis.fcall("greet", List.of(), List.of())).isEqualTo("hello");

      Program.Result refused = restore(one);
      assertThat(refused.exitCode()).isNotZero();
      assertThat(refused.output()).contains("--merge");
    }
  }

  private void onTwoNodes() {
    try (RondoCluster two = RondoCluster.startPatient(2);
        Jedis jedis = connect(two.node(1).port())) {
      Program.Result result = restore(two.node(0));
      assertThat(result.exitCode()).as(result.output()).isZero();
      assertThat(jedis.get("string:1")).isEqualTo("changed");
      assertThat(jedis.exists("string:2")).isFalse();
      assertThat(jedis.hget("hash", "field:1")).isEqualTo("changed");
      assertThat(jedis.hlen("hash")).isEqualTo(FIELDS);
      assertThat(jedis.zcard("sorted")).isEqualTo(FIELDS);

      jedis.set("string:3", "written since");
      Program.Result again = restore(two.node(1), "--merge", "--json");
      assertThat(again.exitCode()).as(again.output()).isZero();
      assertThat(again.output()).contains("\"written\":0");
      assertThat(jedis.get("string:3")).isEqualTo("written since");
    }
  }

  private static void fill(Jedis jedis) {
    Pipeline pipeline = jedis.pipelined();
    Random random = new Random(1);
    for (int i = 0; i < STRINGS; i++) {
      byte[] incompressible = new byte[VALUE_BYTES];
      random.nextBytes(incompressible);
      pipeline.set("string:" + i, Base64.getEncoder().encodeToString(incompressible));
    }
    Map<String, String> hash = new HashMap<>();
    Map<String, Double> sorted = new HashMap<>();
    for (int i = 0; i < FIELDS; i++) {
      hash.put("field:" + i, "value:" + i);
      sorted.put("member:" + i, i / 4.0);
    }
    pipeline.hset("hash", hash);
    pipeline.zadd("sorted", sorted);
    pipeline.sync();
    jedis.rpush("list", "a", "b", "a", "");
    jedis.sadd("set", "x", "y", "\u00e9");
    jedis.set("ends", "v", SetParams.setParams().px(3_600_000L));
    jedis.hset("fields end", Map.of("stays", "1", "ends", "2"));
    jedis.hpexpire("fields end", 3_600_000L, "ends");
    jedis.xadd("stream", new StreamEntryID("5-1"), Map.of("f", "v"));
    jedis.xadd("stream", new StreamEntryID("6-1"), Map.of("g", "w"));
    jedis.xgroupCreate("stream", "group", new StreamEntryID("5-1"), false);
    jedis.pfadd("counter", "a", "b", "c");
    jedis.setbit("bits", 1000, true);
    jedis.set("ended", "v", SetParams.setParams().px(1L));
    jedis.set("deleted", "v");
    jedis.del("deleted");
    jedis.select(3);
    jedis.set("string:1", "in another database");
    jedis.select(0);
    jedis.functionLoad(
        "#!lua name=lib\nredis.register_function('greet', function() return 'hello' end)");
    Awaitility.await().atMost(LIMIT).until(() -> !jedis.exists("ended"));
  }

  /** KEYS asks one replica, which may get a write after it was acknowledged. */
  private static void awaitFilled(RondoCluster cluster) {
    for (RondoProcess node : cluster.nodes()) {
      try (Jedis jedis = connect(node.port())) {
        Awaitility.await()
            .atMost(LIMIT)
            .untilAsserted(() ->
                assertThat(jedis.keys("*"))
                    .hasSize(STRINGS + OTHER_KEYS)
                    .doesNotContain("deleted"));
      }
    }
  }

  /** Everything but what the writer wrote, with the very millisecond at which it ends. */
  private static Map<String, Object> contents(Jedis jedis) {
    Map<String, Object> contents = new TreeMap<>();
    List<String> keys = jedis.keys("*").stream().filter(key -> !key.startsWith("live:")).toList();
    Map<String, Supplier<?>> replies = new HashMap<>();
    try (Pipeline pipeline = jedis.pipelined()) {
      List<Response<String>> types = keys.stream().map(pipeline::type).toList();
      pipeline.sync();
      for (int i = 0; i < keys.size(); i++) {
        String key = keys.get(i);
        replies.put(key, value(pipeline, key, types.get(i).get()));
        replies.put(key + " ends", pipeline.pexpireTime(key));
      }
    }
    replies.forEach((name, reply) -> contents.put(name, reply.get()));
    contents.put("fields", jedis.hgetAll("fields end"));
    contents.put("field ends", jedis.hpexpireTime("fields end", "ends"));
    contents.put("group", jedis.xinfoGroups("stream").getFirst().getLastDeliveredId());
    jedis.select(3);
    contents.put("other database", jedis.get("string:1"));
    jedis.select(0);
    return contents;
  }

  private static Supplier<?> value(Pipeline pipeline, String key, String type) {
    return switch (type) {
      case "string" -> pipeline.get(key);
      case "hash" -> pipeline.hgetAll(key);
      case "list" -> pipeline.lrange(key, 0, -1);
      case "set" -> pipeline.smembers(key);
      case "zset" -> pipeline.zrangeWithScores(key, 0, -1);
      case "stream" -> {
        Response<?> entries = pipeline.xrange(key, "-", "+");
        yield () -> entries.get().toString();
      }
      default -> throw new AssertionError(key + " is of a type that no test made");
    };
  }
}
