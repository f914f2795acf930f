package dev.rondo.compat;

import dev.rondo.compat.support.CachingClient;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Clients with caches, in clusters whose nodes come and go and do not hold every key. */
@ReusesCluster
class ClientCachesInClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final List<String> KEYS =
      IntStream.range(0, Effort.of(16, 60)).mapToObj(number -> "k" + number).toList();

  /** With four nodes and three copies each node misses some of the keys. */
  @Test
  void noCacheStaysStale() {
    RondoProcess.requirePackaged();
    try (RondoCluster cluster = RondoCluster.start(4)) {
      assertNoCacheStaysStale(cluster, true);
    }
  }

  @Test
  void noCacheStaysStaleIfAllNodesHaveAllKeys() {
    assertNoCacheStaysStale(ReusedCluster.take(), Effort.IS_FULL);
  }

  static void assertNoCacheStaysStale(RondoCluster cluster, boolean losesANode) {
    int nodes = cluster.nodes().size();
    List<CachingClient> caches = new ArrayList<>();
    try {
      for (RondoProcess node : cluster.nodes().subList(0, 2)) {
        caches.add(CachingClient.jedis(node.address()));
        caches.add(CachingClient.lettuce(node.address()));
      }
      for (int round = 0; round < Effort.of(2, 4); round++) {
        write(cluster.nodes(), "before" + round);
        awaitSeen(caches, "before" + round);
      }
      if (!losesANode) {
        return;
      }
      cluster.node(nodes - 1).kill9();
      write(cluster.nodes().subList(0, nodes - 1), "while it is gone");
      awaitSeen(caches, "while it is gone");
      cluster.node(nodes - 1).restart();
      cluster.awaitAllUp();
      write(cluster.nodes(), "after its return");
      awaitSeen(caches, "after its return");
    } finally {
      caches.forEach(CachingClient::close);
    }
  }

  /** Each key through another node. */
  private static void write(List<RondoProcess> nodes, String value) {
    List<RawClient> writers = nodes.stream().map(RondoProcess::connect).toList();
    try {
      for (int i = 0; i < KEYS.size(); i++) {
        RawClient writer = writers.get(i % writers.size());
        String key = KEYS.get(i);
        Awaitility.await()
            .atMost(LIMIT)
            .pollDelay(Duration.ZERO)
            .until(() -> writer.call("SET", key, value).equals(Reply.line("+OK")));
      }
    } finally {
      writers.forEach(RawClient::close);
    }
  }

  private static void awaitSeen(List<CachingClient> caches, String value) {
    for (CachingClient cache : caches) {
      Awaitility.await(cache + " sees what was written " + value)
          .atMost(LIMIT)
          .pollDelay(Duration.ZERO)
          .ignoreExceptions()
          .until(() -> cache.without(value, KEYS), List::isEmpty);
    }
  }
}
