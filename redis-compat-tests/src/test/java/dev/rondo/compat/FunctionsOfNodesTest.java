package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.compat.support.ServerKind;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Libraries of functions through restarts, on all nodes, and from server to server. */
@ReusesCluster
class FunctionsOfNodesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static String library(String name, String answer) {
    return "#!lua name=%s\nredis.register_function('%s', function() return '%s' end)"
        .formatted(name, name, answer);
  }

  private static void load(RedisUnderTest node, String name, String answer) {
    try (RawClient client = node.connect()) {
      assertThat(client.call("FUNCTION", "LOAD", "REPLACE", library(name, answer)).string())
          .isEqualTo(name);
    }
  }

  private static String call(RedisUnderTest node, String function) {
    try (RawClient client = node.connect()) {
      return client.call("FCALL", function, "1", "k" + function.length()).encode();
    }
  }

  private static String answer(String text) {
    return "$%d\r\n%s\r\n".formatted(text.length(), text);
  }

  private static final String UNKNOWN = "-ERR Function not found\r\n";

  @Test
  void functionsSurviveRestart() {
    RondoProcess.requirePackaged();
    try (RondoProcess node = RondoProcess.start()) {
      load(node, "kept", "old");
      load(node, "kept", "new");
      load(node, "gone", "x");
      try (RawClient client = node.connect()) {
        client.call("FUNCTION", "DELETE", "gone");
      }
      node.kill9();
      node.restart();
      assertThat(call(node, "kept")).isEqualTo(answer("new"));
      assertThat(call(node, "gone")).isEqualTo(UNKNOWN);
    }
  }

  @Test
  void allNodesKnowThem() {
    RondoCluster cluster = ReusedCluster.take();
    load(cluster.node(0), "first", "a");
    load(cluster.node(1), "second", "b");
    for (RondoProcess node : cluster.nodes()) {
      assertThat(call(node, "first")).isEqualTo(answer("a"));
      assertThat(call(node, "second")).isEqualTo(answer("b"));
    }

    cluster.node(2).stop();
    load(cluster.node(0), "first", "c");
    load(cluster.node(0), "third", "d");
    try (RawClient client = cluster.node(1).connect()) {
      assertThat(client.call("FUNCTION", "DELETE", "second").encode()).isEqualTo("+OK\r\n");
    }
    cluster.node(2).restart();
    Awaitility.await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          assertThat(readHere(cluster.node(2), "first")).isEqualTo(answer("c"));
          assertThat(readHere(cluster.node(2), "second")).isEqualTo(UNKNOWN);
          assertThat(readHere(cluster.node(2), "third")).isEqualTo(answer("d"));
        });
    cluster.awaitAllUp();
    assertThat(readHere(cluster.node(0), "second")).isEqualTo(UNKNOWN);

    try (RawClient client = cluster.node(2).connect()) {
      assertThat(client.call("FUNCTION", "FLUSH").encode()).isEqualTo("+OK\r\n");
    }
    for (RondoProcess node : cluster.nodes()) {
      assertThat(readHere(node, "first")).isEqualTo(UNKNOWN);
    }
  }

  /** A call without keys, which its node does not forward. */
  private static String readHere(RedisUnderTest node, String function) {
    try (RawClient client = node.connect()) {
      return client.call("FCALL", function, "0").encode();
    }
  }

  @Test
  void theyGoFromServerToServer() {
    try (RedisUnderTest redis = ServerKind.REDIS.start();
        RedisUnderTest rondo = ServerKind.RONDO.start()) {
      load(redis, "one", "1" + "x".repeat(500));
      load(redis, "two", "2");
      move(redis, rondo);
      assertThat(call(rondo, "one")).isEqualTo(call(redis, "one"));
      load(rondo, "three", "3");
      move(rondo, redis);
      for (String function : new String[] {"one", "two", "three"}) {
        assertThat(call(redis, function)).isEqualTo(call(rondo, function)).startsWith("$");
      }
    }
  }

  private static void move(RedisUnderTest from, RedisUnderTest to) {
    try (RawClient source = from.connect();
        RawClient target = to.connect()) {
      String payload = source.call("FUNCTION", "DUMP").string();
      assertThat(target.call("FUNCTION", "RESTORE", payload, "REPLACE").encode())
          .isEqualTo("+OK\r\n");
    }
  }
}
