package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisProcess;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands on whole values, on a node whose heap is smaller than the largest of them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BeyondMemoryTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int JOBS = 12_000;
  private static final int ELEMENTS = 30_000;

  private RondoProcess node;
  private RawClient client;

  @BeforeAll
  void start() {
    RondoProcess.requirePackaged();
    node = RondoProcess.start(RondoProcess.jvmOptions("96m"));
    client = connect();
    fill(client);
  }

  private static void fill(RawClient client) {
    for (int i = 0; i < JOBS; i += 100) {
      client.call(
          Stream.concat(
                  Stream.of("RPUSH", "jobs"),
                  IntStream.range(i, i + 100).mapToObj(BeyondMemoryTest::job))
              .toArray(String[]::new));
    }
  }

  @AfterAll
  void stop() {
    client.close();
    node.close();
  }

  private RawClient connect() {
    return RawClient.connect(node.address(), LIMIT);
  }

  private void crash() {
    client.close();
    node.kill9();
    node.restart();
    client = connect();
  }

  private static String job(int number) {
    return "%010d".formatted(number).repeat(1000);
  }

  private static void expect(RawClient from, String bytes) {
    assertThat(new String(from.readExactly(bytes.length()), StandardCharsets.ISO_8859_1))
        .isEqualTo(bytes);
  }

  private static void beginJobs(RawClient from, String key) {
    from.send("LRANGE", key, "0", "-1");
    expect(from, "*" + JOBS + "\r\n");
  }

  private static void expectJobs(RawClient from) {
    for (int i = 0; i < JOBS; i++) {
      assertThat(from.read().string()).isEqualTo(job(i));
    }
  }

  @Test
  void longReplyShowsOneMomentAndIsNotInterruptedByMessages() {
    assertThat(client.call("COPY", "jobs", "snapshot").integer()).isOne();
    try (RawClient reader = connect()) {
      reader.call("HELLO", "3");
      reader.call("SUBSCRIBE", "news");
      beginJobs(reader, "snapshot");
      client.call("PUBLISH", "news", "deleted");
      client.call("DEL", "snapshot");
      assertThat(client.call("SAVE").string()).isEqualTo("OK");
      expectJobs(reader);
      assertThat(reader.read().children()).endsWith(Reply.bulk("deleted"));
    }
  }

  @Test
  void clientMaySendItsWholePipelineBeforeItReads() {
    try (RawClient reader = connect()) {
      beginJobs(reader, "jobs");
      for (int i = 0; i < 1500; i++) {
        reader.send("ECHO", job(i));
      }
      reader.endOutput();
      expectJobs(reader);
      for (int i = 0; i < 1500; i++) {
        assertThat(reader.read().string()).isEqualTo(job(i));
      }
    }
  }

  @Test
  void restoredAndRenamedValueSurvivesCrash() {
    assertThat(
            client
                .call("RESTORE", "restored", "900000", client.call("DUMP", "jobs").string())
                .string())
        .isEqualTo("OK");
    client.call("SETBIT", "bitmap", "80000000", "1");
    client.call("SETRANGE", "bitmap", "0", "x".repeat(1 << 20));
    client.call("SAVE");
    assertThat(client.call("RENAME", "restored", "renamed").string()).isEqualTo("OK");
    crash();
    beginJobs(client, "renamed");
    expectJobs(client);
    assertThat(client.call("TTL", "renamed").integer()).isPositive();
    assertThat(client.call("DEL", "restored", "renamed").integer()).isOne();
    assertThat(client.call("OBJECT", "ENCODING", "bitmap").string()).isEqualTo("raw");
    assertThat(client.call("GET", "bitmap").string())
        .hasSize(10_000_001)
        .startsWith("x")
        .endsWith("\0\200");
  }

  @Test
  void writeDuringCopyIsInTheCopyOrAfterIt() {
    try (RawClient copier = connect()) {
      copier.send("COPY", "jobs", "copy");
      long beforeCopy = JOBS;
      for (long size = client.call("RPUSH", "jobs", "more").integer();
          client.call("EXISTS", "copy").integer() == 0;
          size = client.call("RPUSH", "jobs", "more").integer()) {
        beforeCopy = size;
      }
      assertThat(copier.read().integer()).isOne();
      assertThat(client.call("LLEN", "copy").integer()).isBetween(beforeCopy, beforeCopy + 1);
    } finally {
      client.call("LTRIM", "jobs", "0", Integer.toString(JOBS - 1));
      client.call("DEL", "copy");
    }
  }

  @Test
  void nodeWithoutACopyRenamesAndReturnsTheWholeValue() {
    try (RondoCluster cluster = RondoCluster.start(2, "--cluster-replicas", "1");
        RawClient one = RawClient.connect(cluster.node(0).address(), LIMIT);
        RawClient other = RawClient.connect(cluster.node(1).address(), LIMIT)) {
      fill(one);
      RawClient withoutCopy = one.call("INFO", "keyspace").string().contains("db0") ? other : one;

      beginJobs(withoutCopy, "jobs");
      expectJobs(withoutCopy);
      assertThat(withoutCopy.call("RENAME", "jobs", "renamed").string()).isEqualTo("OK");
      assertThat(withoutCopy.call("LINDEX", "renamed", Integer.toString(JOBS - 1)).string())
          .isEqualTo(job(JOBS - 1));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "RPUSH k e#, LRANGE k 0 -1",
    "SADD k e#, SMEMBERS k",
    "HSET k e# v#, HGETALL k",
    "ZADD k # e#, ZREVRANGE k 0 -1 WITHSCORES",
    "XADD k # f v#, XRANGE k - +"
  })
  void valueOfRedisReturnsUnchanged(String add, String read) {
    try (RedisProcess server = RedisProcess.start();
        RawClient redis = RawClient.connect(server.address(), LIMIT)) {
      redis.sendRaw(
          IntStream.rangeClosed(1, ELEMENTS)
              .mapToObj(i -> add.replace("#", Integer.toString(i * 7919)) + "\r\n")
              .collect(Collectors.joining()));
      IntStream.range(0, ELEMENTS).forEach(i -> redis.read());
      List<String> expected = items(redis, read);
      assertThat(
              client
                  .call("RESTORE", "a", "0", redis.call("DUMP", "k").string(), "REPLACE")
                  .string())
          .isEqualTo("OK");
      assertThat(client.call("COPY", "a", "b").integer()).isOne();
      client.call("RENAME", "b", "k");
      assertThat(items(client, read)).isEqualTo(expected);
      assertThat(
              redis
                  .call("RESTORE", "k", "0", client.call("DUMP", "k").string(), "REPLACE")
                  .string())
          .isEqualTo("OK");
      assertThat(items(redis, read)).isEqualTo(expected);
    }
  }

  private static List<String> items(RawClient from, String read) {
    Stream<String> items = from.call(read.split(" ")).children().stream().map(Reply::encode);
    return (read.contains("RANGE") ? items : items.sorted()).toList();
  }

  @Tag("slow")
  @Test
  void backupIsRestoredInParts() {
    try (RondoProcess empty = RondoProcess.start(RondoProcess.jvmOptions("96m"));
        RawClient there = RawClient.connect(empty.address(), LIMIT)) {
      client.close();
      node.kill9();
      Program.Result result =
          RondoProcess.command(
              "64m",
              LIMIT,
              "restore",
              "--data-dir",
              node.dataDirectory().toString(),
              "--to",
              "127.0.0.1:" + empty.port());
      node.restart();
      client = connect();
      assertThat(result.exitCode()).as(result.output()).isZero();
      beginJobs(there, "jobs");
      expectJobs(there);
      assertThat(there.call("TTL", "jobs").integer()).isEqualTo(-1);
    }
  }
}
