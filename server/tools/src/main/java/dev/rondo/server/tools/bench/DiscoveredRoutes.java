package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.ClusterMaster;
import dev.rondo.server.tools.client.RedisConnection;
import dev.rondo.storage.key.Slots;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The masters that a Sentinel or a cluster's slot map names. A thread asks one source regularly,
 * and moves on to the next when that fails.
 */
public final class DiscoveredRoutes implements Routes {
  private static final int SENTINEL_MILLIS = 100;
  private static final int CLUSTER_MILLIS = 1000;
  private static final int SILENCE_MILLIS = 1000;

  private interface Query {
    List<ClusterMaster> ask(RedisConnection connection, ServerAddress source) throws IOException;
  }

  private final List<ServerAddress> seeds;
  private final boolean isCluster;
  private final Query query;
  private final Consumer<String> log;
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().name("rondo-discovery").daemon().factory());
  private volatile List<ClusterMaster> masters = List.of();
  private @Nullable RedisConnection connection;
  private ServerAddress source;
  private boolean isFailing;

  private DiscoveredRoutes(
      List<ServerAddress> seeds, boolean isCluster, Query query, Consumer<String> log) {
    this.seeds = seeds;
    this.source = seeds.getFirst();
    this.isCluster = isCluster;
    this.query = query;
    this.log = log;
  }

  /**
   * Follows a master.
   *
   * @param sentinels their addresses, with the master's credentials
   */
  public static Routes ofSentinel(
      List<ServerAddress> sentinels, String name, String password, Consumer<String> log)
      throws IOException {
    Query query =
        (connection, source) -> {
          RedisValue reply = connection.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name);
          if (!(reply instanceof RedisValue.Items items)
              || items.values().size() != 2
              || !items.values().get(1).toString().matches("\\d{1,5}")) {
            throw new IOException(source + " knows no master named " + name);
          }
          int port = Integer.parseInt(items.values().get(1).toString());
          return List.of(
              ClusterMaster.alone(sentinels.get(0).at(items.values().get(0).toString(), port)));
        };
    List<ServerAddress> seeds =
        sentinels.stream()
            .map(at ->
                new ServerAddress(
                    at.host(), at.port(), "", password, at.encryption(), at.timeoutMillis()))
            .toList();
    return new DiscoveredRoutes(seeds, false, query, log).start(SENTINEL_MILLIS);
  }

  /** Follows the slot map of a cluster. */
  public static Routes ofCluster(List<ServerAddress> seeds, Consumer<String> log)
      throws IOException {
    return new DiscoveredRoutes(seeds, true, DiscoveredRoutes::slotMap, log).start(CLUSTER_MILLIS);
  }

  /** Rondo's client port shows its slot map to Rondo's tools once they have named themselves. */
  private static List<ClusterMaster> slotMap(RedisConnection connection, ServerAddress source)
      throws IOException {
    try {
      return ClusterMaster.all(connection, source);
    } catch (ServerErrorException e) {
      if (!String.valueOf(e.getMessage()).contains("direct port")) {
        throw e;
      }
      var _ = connection.call("CLIENT", "SETINFO", "LIB-NAME", "rondo");
      return ClusterMaster.all(connection, source);
    }
  }

  private Routes start(int periodMillis) throws IOException {
    askAny(source.timeoutMillis());
    disconnect(); // later queries have less time
    var _ =
        thread.scheduleWithFixedDelay(
            this::refresh, periodMillis, periodMillis, TimeUnit.MILLISECONDS);
    return this;
  }

  private void refresh() {
    try {
      List<ClusterMaster> before = masters;
      askAny(SILENCE_MILLIS);
      isFailing = false;
      if (!isCluster && !before.equals(masters)) {
        log.accept("the new master is " + masters.getFirst().address());
      }
    } catch (IOException e) {
      if (!isFailing) {
        log.accept("keeping the known masters: " + e.getMessage());
      }
      isFailing = true;
    }
  }

  private void askAny(int timeoutMillis) throws IOException {
    Stream<ServerAddress> learned =
        isCluster ? masters.stream().map(ClusterMaster::address) : Stream.empty();
    List<ServerAddress> sources = Stream.concat(seeds.stream(), learned).distinct().toList();
    for (int tried = 1; ; tried++) {
      try {
        if (connection == null) {
          connection = RedisConnection.open(source.withTimeout(timeoutMillis));
        }
        masters = query.ask(connection, source);
        return;
      } catch (IOException e) {
        disconnect();
        source = sources.get((sources.indexOf(source) + 1) % sources.size());
        if (tried == sources.size()) {
          throw e;
        }
      }
    }
  }

  private void disconnect() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }

  @Override
  public ServerAddress serverFor(int client, byte[] key) {
    int slot = isCluster ? Slots.of(key) : 0;
    for (ClusterMaster master : masters) {
      if (master.slots().get(slot)) {
        return master.address();
      }
    }
    throw new IllegalStateException("slot " + slot + " has no master");
  }

  /** A redirection may name a node of a cluster that has no slots yet. */
  @Override
  public boolean uses(int client, ServerAddress server) {
    return isCluster || masters.getFirst().address().equals(server);
  }

  @Override
  public boolean followsRedirections() {
    return isCluster;
  }

  @Override
  public void close() {
    thread.execute(this::disconnect);
    thread.shutdown();
  }
}
