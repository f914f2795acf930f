package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.client.RedisConnection;
import dev.rondo.server.redis.client.ServerAddress;
import dev.rondo.server.redis.client.ServerErrorException;
import dev.rondo.storage.key.Key;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Connections to one server, or to all masters of a Redis Cluster, where the key selects the
 * connection. Any node of Rondo serves any key. Not thread-safe.
 */
final class Server implements Closeable {
  /** A key stores its database number in one byte. */
  private static final int MAX_DATABASES = 256;

  private final ServerInfo info;
  private final List<ClusterMaster> masters;
  private final List<RedisConnection> connections;

  private Server(ServerInfo info, List<ClusterMaster> masters, List<RedisConnection> connections) {
    this.info = info;
    this.masters = masters;
    this.connections = connections;
  }

  /** Connects to this server only, ignoring other cluster nodes. */
  static Server open(ServerAddress address) throws IOException {
    RedisConnection connection = RedisConnection.openAndPing(address);
    try {
      return new Server(
          ServerInfo.ask(connection), List.of(ClusterMaster.alone(address)), List.of(connection));
    } catch (IOException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /** Connects to a server, and to the other masters if it is one of a Redis Cluster. */
  static Server openWhole(ServerAddress address) throws IOException {
    Server first = open(address);
    if (!first.info.isRedisCluster()) {
      return first;
    }
    List<RedisConnection> connections = new ArrayList<>();
    try (first) {
      List<ClusterMaster> masters = first.clusterMasters();
      for (ClusterMaster master : masters) {
        connections.add(RedisConnection.openAndPing(master.address()));
      }
      return new Server(first.info, masters, List.copyOf(connections));
    } catch (IOException | RuntimeException e) {
      for (RedisConnection connection : connections) {
        connection.close();
      }
      throw e;
    }
  }

  /** The masters of the cluster that this server belongs to, or this server. */
  List<ClusterMaster> clusterMasters() throws IOException {
    return info.isRedisCluster()
        ? ClusterMaster.all(connections.get(0), masters.get(0).address())
        : masters;
  }

  ServerInfo info() {
    return info;
  }

  List<RedisConnection> connections() {
    return connections;
  }

  /** The connection to the server that has a key. */
  RedisConnection of(Key key) {
    if (connections.size() == 1) {
      return connections.get(0);
    }
    for (int i = 0; i < masters.size(); i++) {
      if (masters.get(i).slots().get(key.slot())) {
        return connections.get(i);
      }
    }
    throw new IllegalStateException("slot " + key.slot() + " has no master");
  }

  /** Changes the database on all connections, when no answer is expected. */
  void select(int database) throws IOException {
    for (RedisConnection connection : connections) {
      connection.select(database);
    }
  }

  void flush() throws IOException {
    for (RedisConnection connection : connections) {
      connection.flush();
    }
  }

  /** How many keys each database has; empty ones are left out. */
  Map<Integer, Long> sizes() throws IOException {
    Map<Integer, Long> sizes = new TreeMap<>();
    for (int database = 0; database < MAX_DATABASES; database++) {
      long keys = 0;
      try {
        select(database);
      } catch (ServerErrorException e) {
        if (e.isTransient() || database == 0) {
          throw e;
        }
        // there are no more databases
        return sizes;
      }
      for (RedisConnection connection : connections) {
        keys += connection.call("DBSIZE").number();
      }
      if (keys > 0) {
        sizes.put(database, keys);
      }
    }
    return sizes;
  }

  @Override
  public void close() {
    for (RedisConnection connection : connections) {
      connection.close();
    }
  }
}
