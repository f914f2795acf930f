package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisProcess;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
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
  private static final String HEAP = Effort.of(64, 96) + "m";
  private static final Jobs JOBS = new Jobs(Effort.of(6_800, 12_000));
  private static final int PIPELINED = Effort.of(1_000, 1_500);
  private static final int ELEMENTS = Effort.of(6_000, 30_000);

  private RondoProcess node;
  private RawClient client;

  @BeforeAll
  void start() {
    RondoProcess.requirePackaged();
    node = RondoProcess.start(RondoProcess.jvmOptions(HEAP));
    client = connect();
    JOBS.push(client, "jobs");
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

  @Test
  void longReplyShowsOneMomentAndIsNotInterruptedByMessages() {
    assertThat(client.call("COPY", "jobs", "snapshot").integer()).isOne();
    try (RawClient reader = connect()) {
      reader.call("HELLO", "3");
      reader.call("SUBSCRIBE", "news");
      JOBS.request(reader, "snapshot");
      client.call("PUBLISH", "news", "deleted");
      client.call("DEL", "snapshot");
      assertThat(client.call("SAVE").string()).isEqualTo("OK");
      JOBS.expect(reader);
      assertThat(reader.read().children()).endsWith(Reply.bulk("deleted"));
    }
  }

  @Test
  void clientMaySendItsWholePipelineBeforeItReads() {
    try (RawClient reader = connect()) {
      JOBS.request(reader, "jobs");
      for (int i = 0; i < PIPELINED; i++) {
        reader.send("ECHO", Jobs.job(i));
      }
      reader.endOutput();
      JOBS.expect(reader);
      for (int i = 0; i < PIPELINED; i++) {
        assertThat(reader.read().string()).isEqualTo(Jobs.job(i));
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
    JOBS.request(client, "renamed");
    JOBS.expect(client);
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
      long beforeCopy = JOBS.count();
      for (long size = client.call("RPUSH", "jobs", "more").integer();
          client.call("EXISTS", "copy").integer() == 0;
          size = client.call("RPUSH", "jobs", "more").integer()) {
        beforeCopy = size;
      }
      assertThat(copier.read().integer()).isOne();
      assertThat(client.call("LLEN", "copy").integer()).isBetween(beforeCopy, beforeCopy + 1);
    } finally {
      client.call("LTRIM", "jobs", "0", Integer.toString(JOBS.count() - 1));
      client.call("DEL", "copy");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "RPUSH k e#@, LRANGE k 0 -1",
    "SADD k e#@, SMEMBERS k",
    "HSET k e#@ v#, HGETALL k",
    "ZADD k # e#@, ZREVRANGE k 0 -1 WITHSCORES",
    "XADD k # f v#@, XRANGE k - +"
  })
  void valueOfRedisReturnsUnchanged(String add, String read) {
    try (RedisProcess server = RedisProcess.start();
        RawClient redis = RawClient.connect(server.address(), LIMIT)) {
      redis.sendRaw(
          IntStream.rangeClosed(1, ELEMENTS)
              .mapToObj(i ->
                  add.replace("#", Integer.toString(i * 7919)).replace("@", padding(i)) + "\r\n")
              .collect(Collectors.joining()));
      IntStream.range(0, ELEMENTS).forEach(_ -> redis.read());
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

  /** Makes few elements as large as many, also when they are compressed. */
  private static String padding(int seed) {
    byte[] bytes = new byte[Effort.of(45, 0)];
    new Random(seed).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static List<String> items(RawClient from, String read) {
    Stream<String> items = from.call(read.split(" ")).children().stream().map(Reply::encode);
    return (read.contains("RANGE") ? items : items.sorted()).toList();
  }

  @Tag("slow")
  @Test
  void backupIsRestoredInParts() {
    try (RondoProcess empty = RondoProcess.start(RondoProcess.jvmOptions(HEAP));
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
      JOBS.request(there, "jobs");
      JOBS.expect(there);
      assertThat(there.call("TTL", "jobs").integer()).isEqualTo(-1);
    }
  }
}
