package dev.rondo.server.tools.client;

import dev.rondo.server.redis.bulk.BatchTarget;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.storage.key.Key;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Connections to one server, or to all masters of a Redis Cluster. Any node of Rondo serves any
 * key. Each database has its own connection, which is opened on first use and never selects another
 * database: so a key alone decides where its command runs. Not thread-safe.
 */
public final class Server implements BatchTarget, Closeable {
  /** A key stores its database number in one byte. */
  public static final int MAX_DATABASES = 256;

  private final ServerInfo info;
  private final List<ClusterMaster> masters;
  private final Map<Route, RedisConnection> connections = new HashMap<>();

  private boolean isPinned;

  private record Route(int master, int database) {}

  private Server(ServerInfo info, List<ClusterMaster> masters) {
    this.info = info;
    this.masters = masters;
  }

  /** Connects to this server only, ignoring other cluster nodes. */
  public static Server open(ServerAddress address) throws IOException {
    RedisConnection connection = RedisConnection.openAndPing(address);
    try {
      Server server = new Server(ServerInfo.ask(connection), List.of(ClusterMaster.alone(address)));
      if (server.info.isDirectPort()) {
        throw ServerErrorException.permanent(
            address + " is a direct-port, which shows only some keys: use the node's client port");
      }
      server.connections.put(new Route(0, 0), connection);
      return server;
    } catch (IOException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /**
   * As {@link #open}, but later connections fail if the server was restarted. A reader must not
   * take the emptiness of a restarted Redis for deletions.
   */
  public static Server openPinned(ServerAddress address) throws IOException {
    Server server = open(address);
    server.isPinned = true;
    return server;
  }

  /** Connects to a server, or to all masters if it is a node of a Redis Cluster. */
  public static Server openWhole(ServerAddress address) throws IOException {
    Server first = open(address);
    if (!first.info.isRedisCluster()) {
      return first;
    }
    try (first) {
      return new Server(first.info, first.clusterMasters());
    }
  }

  /** The current masters of the cluster that this server belongs to, or this server. */
  public List<ClusterMaster> clusterMasters() throws IOException {
    return info.isRedisCluster()
        ? ClusterMaster.all(connection(0, 0), masters.getFirst().address())
        : masters;
  }

  /** The INFO of the server at the time of connecting. */
  public ServerInfo info() {
    return info;
  }

  /** The address of the first master. */
  public ServerAddress address() {
    return masters.getFirst().address();
  }

  /** Asks for a text that changes when one of the masters is restarted. */
  public String runIds() throws IOException {
    StringBuilder ids = new StringBuilder();
    for (int master = 0; master < masters.size(); master++) {
      ids.append(ServerInfo.ask(connection(master, 0)).runId());
    }
    return ids.toString();
  }

  /** How many masters this object connects to. */
  public int masters() {
    return masters.size();
  }

  /** The connection to a database of a master. Callers must not send SELECT. */
  public RedisConnection connection(int master, int database) throws IOException {
    Route route = new Route(master, database);
    RedisConnection connection = connections.get(route);
    if (connection == null) {
      connection = RedisConnection.openAndPing(masters.get(master).address());
      try {
        if (isPinned && !isSameProcess(ServerInfo.ask(connection))) {
          throw new IOException(address() + " was restarted");
        }
        if (database != 0) {
          connection.select(database);
        }
      } catch (IOException e) {
        connection.close();
        throw e;
      }
      connections.put(route, connection);
    }
    return connection;
  }

  /** Whether an INFO is from the same run of a Redis. Rondo's nodes are interchangeable. */
  public boolean isSameProcess(ServerInfo other) {
    return info.isRondo() || info.runId().equals(other.runId());
  }

  private RedisConnection of(Key key) throws IOException {
    int master = 0;
    while (master < masters.size() - 1 && !masters.get(master).slots().get(key.slot())) {
      master++;
    }
    return connection(master, key.database());
  }

  @Override
  public void connect(Key key) throws IOException {
    var _ = of(key);
  }

  @Override
  public void send(Key key, byte[]... command) throws IOException {
    of(key).send(command);
  }

  @Override
  public void flush() throws IOException {
    for (RedisConnection connection : connections.values()) {
      connection.flush();
    }
  }

  @Override
  public RedisValue read(Key key) throws IOException {
    return of(key).read();
  }

  /** Runs a command for a key while no other one is in flight. An error is an exception. */
  public RedisValue call(Key key, String... command) throws IOException {
    return of(key).call(command);
  }

  /**
   * How many keys each of some databases has; empty ones are left out.
   *
   * @throws IOException if one of them may have keys, and cannot be selected
   */
  public Map<Integer, Long> sizes(IntPredicate wanted) throws IOException {
    Map<Integer, Long> sizes = new TreeMap<>();
    for (ClusterMaster master : masters) {
      try (RedisConnection probe = RedisConnection.openAndPing(master.address())) {
        ServerInfo now = ServerInfo.ask(probe);
        int database = 0;
        for (; database < MAX_DATABASES; database++) {
          try {
            long keys = wanted.test(database) ? size(probe, database) : 0;
            if (keys > 0) {
              sizes.merge(database, keys, Long::sum);
            }
          } catch (ServerErrorException e) {
            if (e.isTransient()) {
              throw e;
            } else if (database == 0 || now.databases().contains(database)) {
              throw unreadable(master, database, e.getMessage());
            } else if (!e.code().equals("NOPERM")) {
              break; // there are no more databases
            } else if (!now.listsDatabases()) {
              throw unreadable(master, database, e.getMessage());
            }
          }
        }
        for (int listed : now.databases().tailSet(database)) {
          if (wanted.test(listed)) {
            throw unreadable(master, listed, "its number is too high");
          }
        }
      }
    }
    return sizes;
  }

  private static long size(RedisConnection probe, int database) throws IOException {
    if (database != 0) {
      probe.call("SELECT", Integer.toString(database));
    }
    return probe.call("DBSIZE").number();
  }

  private static ServerErrorException unreadable(
      ClusterMaster master, int database, @Nullable String why) {
    return ServerErrorException.permanent(
        "database %d of %s cannot be read: %s".formatted(database, master.address(), why));
  }

  @Override
  public void disconnect() {
    connections.values().forEach(RedisConnection::close);
    connections.clear();
  }

  @Override
  public void close() {
    disconnect();
  }
}
