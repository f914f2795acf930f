package dev.rondo.server.benchmark;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.bench.Routes;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Clients leave their node when a connection fails, and return when its /ready passes. */
final class LoadBalancer implements Routes {
  private final List<ServerAddress> nodes;
  private final Set<ServerAddress> down = ConcurrentHashMap.newKeySet();
  private final Future<?> probes = Benchmark.inBackground(this::probe);

  LoadBalancer(List<ServerAddress> nodes) {
    this.nodes = nodes;
  }

  private Void probe() throws InterruptedException {
    while (true) {
      TimeUnit.SECONDS.sleep(1);
      down.removeIf(LoadBalancer::isReady);
    }
  }

  private static boolean isReady(ServerAddress node) {
    try {
      Servers.adminPage(node.withTimeout(2000), "/ready");
      return true;
    } catch (IOException notReady) {
      return false;
    }
  }

  @Override
  public ServerAddress serverFor(int client, byte[] key) {
    ServerAddress home = nodes.get(client % nodes.size());
    if (!down.contains(home)) {
      return home;
    }
    List<ServerAddress> up = nodes.stream().filter(node -> !down.contains(node)).toList();
    return up.isEmpty() ? home : up.get(client / nodes.size() % up.size());
  }

  @Override
  public boolean uses(int client, ServerAddress server) {
    return serverFor(client, null).equals(server);
  }

  @Override
  public void failed(int client, ServerAddress server) {
    down.add(server);
  }

  @Override
  public void close() {
    probes.cancel(true);
  }
}
