package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Release;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/** Applications that know only a client port, and whose firewall may block the direct ports. */
@Tag("slow")
class ClusterClientsUpgradeTest {
  private static final List<String> KEYS = IntStream.range(0, 30).mapToObj(i -> "k" + i).toList();

  @Test
  void jedisAndLettuceStayOnTheClientPortsAndThenCountEachKeyOnce() {
    RondoProcess.requirePackaged();
    try (RondoCluster cluster = RondoCluster.startFrom(Release.PREVIOUS.lib(), 3);
        var jedis = jedis(cluster.node(0).port());
        var lettuceClient = lettuce(cluster.node(0).port());
        var lettuce = lettuceClient.connect()) {
      KEYS.forEach(key -> jedis.set(key, key));
      String[] directPorts =
          cluster.nodes().stream()
              .map(node -> ":" + RondoCluster.directPort(node) + "@")
              .toArray(String[]::new);
      for (RondoProcess node : cluster.nodes()) {
        assertThat(nodesAt(node.port())).as("the old release's map").doesNotContain(directPorts);
        node.upgrade();
        cluster.awaitAllUp();
        await()
            .untilAsserted(() -> {
              assertThat(KEYS.stream().map(jedis::get)).isEqualTo(KEYS);
              assertThat(KEYS.stream().map(lettuce.sync()::get)).isEqualTo(KEYS);
            });
      }

      await()
          .untilAsserted(() -> {
            assertThat(jedis.dbSize()).isEqualTo(KEYS.size());
            assertThat(lettuce.sync().dbsize()).isEqualTo(KEYS.size());
            assertThat(nodesAt(RondoCluster.directPort(cluster.node(0)))).contains(directPorts);
          });
      assertThat(jedis.getClusterNodes().keySet())
          .containsExactlyInAnyOrderElementsOf(
              cluster.nodes().stream().map(node -> "127.0.0.1:" + node.port()).toList());
    }
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(60)).ignoreExceptions();
  }

  private static String nodesAt(int port) {
    try (RawClient client =
        RawClient.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
      return client.call("CLUSTER", "NODES").string();
    }
  }

  private static RedisClusterClient jedis(int port) {
    return RedisClusterClient.builder()
        .nodes(Set.of(new HostAndPort("127.0.0.1", port)))
        .topologyRefreshPeriod(Duration.ofSeconds(1))
        .build();
  }

  private static io.lettuce.core.cluster.RedisClusterClient lettuce(int port) {
    var client = io.lettuce.core.cluster.RedisClusterClient.create("redis://127.0.0.1:" + port);
    client.setOptions(
        ClusterClientOptions.builder()
            .topologyRefreshOptions(
                ClusterTopologyRefreshOptions.builder()
                    .enablePeriodicRefresh(Duration.ofSeconds(1))
                    .build())
            .build());
    return client;
  }
}
