package dev.rondo.compat.apps;

import dev.rondo.compat.support.RondoCluster;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import java.time.Duration;

/** Clients of a cluster, set up as their documentation advises for clusters that change. */
final class Clients {
  /** A request to a killed node waits this long. */
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** For clients whose node is not killed. */
  static final Duration LONG_TIMEOUT = Duration.ofSeconds(30);

  /** By default, Lettuce's pause before it reconnects grows beyond {@link #TIMEOUT}. */
  static final ClientResources LETTUCE_RESOURCES =
      ClientResources.builder().reconnectDelay(Delay.constant(Duration.ofMillis(500))).build();

  private Clients() {}

  /** Lettuce's client for clusters. */
  static RedisClusterClient lettuce(RondoCluster cluster) {
    RedisClusterClient client =
        RedisClusterClient.create(
            LETTUCE_RESOURCES,
            cluster.nodes().stream()
                .map(node -> RedisURI.builder().withHost("127.0.0.1").withPort(node.port()))
                .map(uri -> uri.withTimeout(TIMEOUT).build())
                .toList());
    client.setOptions(lettuceOptions());
    return client;
  }

  /** It looks for the nodes again when a connection breaks, as by default, and periodically. */
  static ClusterClientOptions lettuceOptions() {
    return ClusterClientOptions.builder()
        .topologyRefreshOptions(
            ClusterTopologyRefreshOptions.builder()
                .enablePeriodicRefresh(Duration.ofSeconds(1))
                .build())
        .build();
  }
}
