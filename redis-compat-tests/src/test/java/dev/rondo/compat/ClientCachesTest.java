package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.AgainstEachServer;
import dev.rondo.compat.support.CachingClient;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisProcess;
import dev.rondo.storage.Effort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * Jedis and Lettuce with caches of their own that the server keeps up to date; on a cluster there
 * is a pair on each node.
 */
class ClientCachesTest extends AgainstEachServer {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final List<String> KEYS =
      IntStream.range(0, 40).mapToObj(number -> "k" + number).toList();

  private CachingClient jedis(InetSocketAddress address) {
    return server() instanceof RedisProcess
        ? CachingClient.jedisOfOldRedis(address)
        : CachingClient.jedis(address);
  }

  private List<CachingClient> caches() {
    List<CachingClient> caches = new ArrayList<>();
    server().nodes().forEach(node -> caches.add(jedis(node.address())));
    server().nodes().forEach(node -> caches.add(CachingClient.lettuce(node.address())));
    return caches;
  }

  @Test
  void cachesSeeTheWritesOfOthers() {
    List<CachingClient> caches = caches();
    try {
      for (int round = 0; round < Effort.of(2, 5); round++) {
        String value = "v" + round;
        for (String key : KEYS) {
          try (RawClient writer = server().connect()) {
            writer.call("SET", key, value);
          }
        }
        for (CachingClient cache : caches) {
          Awaitility.await(cache + " sees " + value)
              .atMost(LIMIT)
              .pollDelay(Duration.ZERO)
              .until(() -> cache.without(value, KEYS), List::isEmpty);
        }
      }
    } finally {
      caches.forEach(CachingClient::close);
    }
  }

  @Test
  void cachedKeysAreNotRequestedAgain() {
    skipOnACluster("the commands that a node counts are of several clients");
    try (CachingClient jedis = jedis(server().address());
        CachingClient lettuce = CachingClient.lettuce(server().address());
        RawClient admin = server().connect()) {
      admin.call("SET", "k", "v");
      for (CachingClient cache : List.of(jedis, lettuce)) {
        assertThat(cache.get("k")).isEqualTo("v");
        admin.call("CONFIG", "RESETSTAT");
        for (int i = 0; i < 100; i++) {
          assertThat(cache.get("k")).isEqualTo("v");
        }
        assertThat(admin.call("INFO", "commandstats").string()).doesNotContain("cmdstat_get:");
      }
    }
  }

  @Test
  void deletedExpiredAndFlushedKeysLeaveTheCaches() {
    List<CachingClient> caches = caches();
    try (RawClient writer = server().connect()) {
      writer.call("SET", "deleted", "v");
      writer.call("SET", "expired", "v");
      writer.call("SET", "flushed", "v");
      for (CachingClient cache : caches) {
        for (String key : List.of("deleted", "expired", "flushed")) {
          Awaitility.await(cache + " " + key).atMost(LIMIT).until(() -> "v".equals(cache.get(key)));
        }
      }
      writer.call("DEL", "deleted");
      awaitGone(caches, "deleted");
      // the wait reads the key again, so the caches have it when it expires
      writer.call("PEXPIRE", "expired", "1000");
      Awaitility.await()
          .atMost(LIMIT)
          .untilAsserted(() ->
              assertThat(caches).extracting(cache -> cache.get("expired")).containsOnlyNulls());
      onceCopied(() -> assertThat(writer.call("FLUSHALL").isError()).isFalse());
      // Lettuce fails on the message that everything is gone, from Redis, too
      awaitGone(caches.subList(0, server().nodes().size()), "flushed");
    } finally {
      caches.forEach(CachingClient::close);
    }
  }

  private static void awaitGone(List<CachingClient> caches, String key) {
    for (CachingClient cache : caches) {
      Awaitility.await(cache + " " + key).atMost(LIMIT).until(() -> cache.get(key) == null);
    }
  }
}
