package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import dev.rondo.storage.SimilarValues;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Real nodes under writes of compressible sessions, whose dictionaries change every two seconds.
 */
class CompressedClusterTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int BATCH = 200;

  @TempDir Path backups;

  private final Map<String, String> model = new LinkedHashMap<>();
  private int writes;

  @Test
  void sessionsSurviveACrashLostDictionariesAJoinAndARestore() throws IOException {
    RondoProcess.requirePackaged();
    try (RondoCluster cluster =
        RondoCluster.startPatient(
            3, "--compression-dictionary-lifetime", "2", "--backup-dir", backups.toString())) {
      RondoProcess first = cluster.node(0);
      RondoProcess victim = cluster.node(1);
      for (int crash = 0; crash < Effort.of(1, 5); crash++) {
        writeUntilDictionariesChange(first, victim);
        victim.kill9();
        victim.restart();
        cluster.awaitAllUp();
        awaitAllSessions(victim, "ONE");
      }

      writeUntilDictionariesChange(first, victim);
      victim.stop();
      corruptDictionaries(victim);
      victim.restart();
      assertThat(victim.outputTail(1 << 20)).contains("DATA ARE LOST", "dictionaries/");
      cluster.awaitAllUp();
      awaitAllSessions(victim, "ONE");

      RondoProcess added = cluster.add();
      writeUntilDictionariesChange(first, added);
      cluster.awaitAllUp();
      awaitAllSessions(added, "ONE");
      rewrite(first);

      run("backup", "--port", Integer.toString(first.port()), "--all-nodes");
    }
    try (RondoCluster other = RondoCluster.startPatient(2)) {
      run("restore", "--from", backups.toString(), "--to", "127.0.0.1:" + other.node(0).port());
      awaitAllSessions(other.node(1), "ALL");
    }
  }

  private static void run(String... words) {
    Program.Result result = RondoProcess.command(LIMIT, words);
    assertThat(result.exitCode()).as(result.output()).isZero();
  }

  private static Jedis connect(RondoProcess node) {
    return new Jedis("127.0.0.1", node.port(), (int) LIMIT.toMillis());
  }

  private static double figure(RondoProcess node, String name) {
    try (Jedis jedis = connect(node)) {
      return Double.parseDouble(
          jedis
              .info("memory")
              .split("rondo_compression_" + name + ":", 2)[1]
              .lines()
              .findFirst()
              .orElseThrow());
    }
  }

  /** Nodes may refuse requests while one of them fails or joins; the writes are idempotent. */
  private static ConditionFactory retrying() {
    return Awaitility.await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsInstanceOf(JedisException.class);
  }

  private void writeUntilDictionariesChange(RondoProcess through, RondoProcess watched) {
    Set<Double> seen = new HashSet<>(Set.of(0.0));
    retrying()
        .until(() -> {
          writeBatch(through);
          seen.add(figure(watched, "current_dictionary"));
          return seen.size() > 2 && figure(watched, "ratio") > 1.5;
        });
  }

  /**
   * Most writes replace a session. Each tenth is of a new one, which keeps its dictionary in use.
   */
  private void writeBatch(RondoProcess node) {
    try (Jedis jedis = connect(node);
        Pipeline pipeline = jedis.pipelined()) {
      List<Response<?>> replies = new ArrayList<>();
      for (int i = writes; i < writes + BATCH; i++) {
        String key = (i % 3 == 0 ? "hash:" : "string:") + (i % 10 == 0 ? i : i % (3 * BATCH));
        String value = SimilarValues.of(0, i);
        model.put(key, value);
        replies.add(isHash(key) ? pipeline.hset(key, "context", value) : pipeline.set(key, value));
      }
      pipeline.sync();
      replies.forEach(Response::get);
      writes += BATCH;
    }
  }

  private static boolean isHash(String key) {
    return key.startsWith("hash:");
  }

  /** At level ONE, a node answers from its own copy, which may lag for a moment. */
  private void awaitAllSessions(RondoProcess node, String level) {
    retrying()
        .untilAsserted(() -> {
          try (Jedis jedis = connect(node)) {
            jedis.sendCommand(() -> "CONSISTENCY".getBytes(StandardCharsets.US_ASCII), level);
            Map<String, Response<String>> replies = new HashMap<>();
            try (Pipeline pipeline = jedis.pipelined()) {
              model
                  .keySet()
                  .forEach(key ->
                      replies.put(
                          key, isHash(key) ? pipeline.hget(key, "context") : pipeline.get(key)));
            }
            model.forEach(
                (key, value) -> assertThat(replies.get(key).get()).as(key).isEqualTo(value));
          }
        });
  }

  private static List<Path> dictionaries(RondoProcess node) throws IOException {
    try (Stream<Path> files = Files.list(node.dataDirectory().resolve("dictionaries"))) {
      return files.toList();
    }
  }

  private static void corruptDictionaries(RondoProcess node) throws IOException {
    for (Path file : dictionaries(node)) {
      Files.write(file, new byte[100], StandardOpenOption.WRITE);
    }
  }

  private static void rewrite(RondoProcess node) throws IOException {
    List<Path> before = dictionaries(node);
    try (Jedis jedis = connect(node)) {
      jedis.sendCommand(() -> "COMPRESSION".getBytes(StandardCharsets.US_ASCII), "REWRITE");
    }
    retrying().until(() -> figure(node, "rewrite_in_progress") == 0);
    assertThat(dictionaries(node)).doesNotContainAnyElementsOf(before);
  }
}
