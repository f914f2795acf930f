package dev.rondo.compat.apps;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Bucket4j's token buckets, which it keeps with scripts that compare and swap. */
class Bucket4jTest extends AppTestCase {
  private static final int CAPACITY = Effort.of(20, 50);

  /** Tokens that do not come back while a test runs. */
  private static BucketConfiguration slow() {
    return BucketConfiguration.builder()
        .addLimit(limit -> limit.capacity(CAPACITY).refillIntervally(1, Duration.ofHours(10)))
        .build();
  }

  private static Bucket bucket(ProxyManager<byte[]> manager, String key) {
    return manager.builder().build(key.getBytes(UTF_8), Bucket4jTest::slow);
  }

  private static ExpirationAfterWriteStrategy expiry() {
    return ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax(Duration.ofMinutes(1));
  }

  @Test
  void onOneNode() throws Exception {
    RedisClient client = RedisClient.create(RedisURI.create("127.0.0.1", node().port()));
    try {
      ProxyManager<byte[]> manager =
          Bucket4jLettuce.casBasedBuilder(client).expirationAfterWrite(expiry()).build();
      tokensAreGivenOnce(manager, "one");
      assertThat(manager.getProxyConfiguration("one".getBytes(UTF_8))).isPresent();
      manager.removeProxy("one".getBytes(UTF_8));
      assertThat(manager.getProxyConfiguration("one".getBytes(UTF_8))).isEmpty();
    } finally {
      client.shutdown();
    }
  }

  /** Of more clients than tokens, as many are let through as there are tokens. */
  private static void tokensAreGivenOnce(ProxyManager<byte[]> manager, String key)
      throws Exception {
    int threads = 4;
    ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor();
    try {
      Callable<Long> greedy =
          () -> {
            Bucket bucket = bucket(manager, key);
            return IntStream.range(0, CAPACITY).filter(_ -> bucket.tryConsume(1)).count();
          };
      List<Callable<Long>> all = new ArrayList<>();
      IntStream.range(0, threads).forEach(_ -> all.add(greedy));
      long given = 0;
      for (Future<Long> one : pool.invokeAll(all)) {
        given += one.get();
      }
      assertThat(given).isEqualTo(CAPACITY);
    } finally {
      pool.shutdownNow();
    }
  }

  @Test
  void onThreeNodesOfWhichOneIsLost() throws Exception {
    RondoCluster nodes = cluster();
    RedisClusterClient client = Clients.lettuce(nodes);
    try {
      ProxyManager<byte[]> manager =
          Bucket4jLettuce.casBasedBuilder(client).expirationAfterWrite(expiry()).build();
      tokensAreGivenOnce(manager, "before");
      int rounds =
          Loss.through(
              nodes,
              RondoProcess::stop, // SpringSessionTest has the same client, and a kill
              number -> {
                Bucket bucket = bucket(manager, "user:" + number);
                long left = bucket.getAvailableTokens();
                assertThat(bucket.tryConsumeAndReturnRemaining(2).getRemainingTokens())
                    .isEqualTo(left - 2);
              });
      for (int i = 0; i < rounds; i++) {
        assertThat(bucket(manager, "user:" + i).getAvailableTokens())
            .isLessThanOrEqualTo(CAPACITY - 2);
      }
      assertThat(bucket(manager, "before").tryConsume(1)).isFalse();
      tokensAreGivenOnce(manager, "after");
    } finally {
      client.shutdown();
    }
  }
}
