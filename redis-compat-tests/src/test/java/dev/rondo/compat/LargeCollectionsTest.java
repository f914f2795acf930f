package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.util.SafeEncoder;

/**
 * Collections of thousands of elements, which are kept in pages and replicated by deltas: on three
 * real nodes, with kills.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ReusesCluster
@Order(2) // it kills all nodes, so it runs before they are warm
class LargeCollectionsTest {
  private static final int ELEMENTS = Effort.of(3_000, 10_000);
  private static final int TIMEOUT_MILLIS = 20_000;

  private @Nullable RondoCluster started;

  @BeforeAll
  void start() {
    started = ReusedCluster.take();
  }

  private RondoCluster cluster() {
    if (started == null) {
      throw new IllegalStateException("the cluster was not started");
    }
    return started;
  }

  private Jedis connect(int node) {
    return new Jedis("127.0.0.1", cluster().node(node).port(), TIMEOUT_MILLIS);
  }

  @Test
  void survivesTheLossOfANodeAndOfAll() {
    Map<String, String> hash = new HashMap<>();
    Map<String, Double> scores = new HashMap<>();
    Random random = new Random(RandomSeed.get(3));
    try (Jedis jedis = connect(0)) {
      fill(jedis, hash, scores);
      cluster().node(2).kill9();
      change(jedis, hash, scores, random);
    }
    cluster().node(2).restart();
    cluster().awaitAllUp();
    try (Jedis jedis = connect(1)) {
      change(jedis, hash, scores, random);
    }
    assertAllNodesHave(hash, scores);

    cluster().nodes().forEach(RondoProcess::kill9);
    cluster().nodes().forEach(RondoProcess::restart);
    cluster().awaitAllUp();
    assertAllNodesHave(hash, scores);
    try (Jedis jedis = connect(2)) {
      change(jedis, hash, scores, random);
      assertThat(jedis.zrange("large:zset", 0, 0)).hasSize(1);
    }
    assertAllNodesHave(hash, scores);
  }

  @Test
  void everyNodeAnswersWithAllOfALongList() {
    List<String> items = IntStream.range(0, 1000).mapToObj(i -> i + "x".repeat(10_000)).toList();
    try (Jedis jedis = connect(0)) {
      for (int i = 0; i < items.size(); i += 20) {
        jedis.rpush("large:list", items.subList(i, i + 20).toArray(String[]::new));
      }
    }
    for (int node = 0; node < 3; node++) {
      try (Jedis jedis = connect(node)) {
        assertThat(jedis.lrange("large:list", 0, -1)).isEqualTo(items);
      }
    }
  }

  private static void fill(Jedis jedis, Map<String, String> hash, Map<String, Double> scores) {
    for (int i = 0; i < ELEMENTS; i += 100) {
      Map<String, String> fields = new HashMap<>();
      Map<String, Double> members = new HashMap<>();
      for (int j = i; j < i + 100; j++) {
        fields.put("field" + j, "value" + j);
        members.put("member" + j, (double) j);
      }
      jedis.hset("large:hash", fields);
      jedis.zadd("large:zset", members);
      hash.putAll(fields);
      scores.putAll(members);
    }
  }

  private static void change(
      Jedis jedis, Map<String, String> hash, Map<String, Double> scores, Random random) {
    for (int i = 0; i < Effort.of(30, 300); i++) {
      int number = random.nextInt(2 * ELEMENTS);
      if (i % 3 == 0) {
        jedis.hdel("large:hash", "field" + number);
        jedis.zrem("large:zset", "member" + number);
        hash.remove("field" + number);
        scores.remove("member" + number);
      } else {
        jedis.hset("large:hash", "field" + number, "changed" + i);
        jedis.zadd("large:zset", i, "member" + number);
        hash.put("field" + number, "changed" + i);
        scores.put("member" + number, (double) i);
      }
      assertThat(jedis.hget("large:hash", "field" + number)).isEqualTo(hash.get("field" + number));
      assertThat(jedis.zscore("large:zset", "member" + number))
          .isEqualTo(scores.get("member" + number));
    }
    Object sum =
        jedis.eval(
            "redis.call('HSET', KEYS[1], 'by script', ARGV[1]); return redis.call('HLEN', KEYS[1])",
            List.of("large:hash"),
            List.of("yes"));
    hash.put("by script", "yes");
    assertThat(sum).isEqualTo((long) hash.size());
  }

  /** Each copy by itself, once late writes have arrived. */
  private void assertAllNodesHave(Map<String, String> hash, Map<String, Double> scores) {
    for (int node = 0; node < 3; node++) {
      try (Jedis jedis = connect(node)) {
        Awaitility.await("the copies of node " + node)
            .atMost(Duration.ofSeconds(60))
            .pollInterval(Duration.ofMillis(500))
            .untilAsserted(() -> {
              assertThat(own(jedis, "HGETALL", "large:hash")).isEqualTo(flat(hash));
              assertThat(own(jedis, "ZRANGE", "large:zset", "0", "-1", "WITHSCORES"))
                  .isEqualTo(flat(scores));
            });
      }
    }
  }

  /** What a node answers from its own copy, as pairs. */
  private static Set<String> own(Jedis jedis, String... command) {
    String[] arguments = new String[command.length + 1];
    arguments[0] = "ONE";
    System.arraycopy(command, 0, arguments, 1, command.length);
    List<?> reply = (List<?>) jedis.sendCommand(() -> SafeEncoder.encode("AT"), arguments);
    Set<String> pairs = new TreeSet<>();
    for (int i = 0; i < reply.size(); i += 2) {
      pairs.add(text(reply.get(i)) + "=" + text(reply.get(i + 1)));
    }
    return pairs;
  }

  private static String text(Object bytes) {
    return new String((byte[]) bytes, StandardCharsets.UTF_8);
  }

  private static Set<String> flat(Map<String, ?> map) {
    Set<String> pairs = new TreeSet<>();
    map.forEach((key, value) ->
        pairs.add(
            key
                + "="
                + (value instanceof Double score ? Long.toString(score.longValue()) : value)));
    return pairs;
  }
}
