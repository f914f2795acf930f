package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.RedisConnection;
import dev.rondo.server.tools.client.Server;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The server that the user has named: by its address, or by a Sentinel that monitors it. Asks all
 * Sentinels, because the one that was named may be down or may not know of a failover yet. Not
 * thread-safe.
 */
public final class Endpoint {
  private static final int SENTINEL_TIMEOUT_MILLIS = 5_000;
  private static final int MAX_SENTINELS = 32;

  /** As named; it has the credentials for the master. */
  private final ServerAddress named;

  private final String masterName;
  private final Set<ServerAddress> sentinels = new LinkedHashSet<>();

  private record Answer(ServerAddress master, long epoch) {}

  private Endpoint(ServerAddress named, String masterName) {
    this.named = named;
    this.masterName = masterName;
  }

  /** The server at an address. If that is a Sentinel, its only master. */
  public static Endpoint at(ServerAddress address) throws IOException {
    List<String> names = new ArrayList<>();
    try (Server server = Server.open(address)) {
      if (!server.info().isSentinel()) {
        return new Endpoint(address, "");
      }
      for (RedisValue master : server.connection(0, 0).call("SENTINEL", "MASTERS").items()) {
        names.add(String.valueOf(master.fields().get("name")));
      }
    }
    if (names.size() != 1) {
      throw new IOException(
          "%s is a Sentinel of the masters %s: choose one with --sentinel-master"
              .formatted(address, names));
    }
    return ofSentinel(address, names.getFirst(), address.user(), address.password());
  }

  /**
   * A master of a Sentinel.
   *
   * @param address the Sentinel's, with the master's credentials
   * @param user for the Sentinels, as is the password
   */
  public static Endpoint ofSentinel(
      ServerAddress address, String masterName, String user, String password) {
    Endpoint endpoint = new Endpoint(address, masterName);
    endpoint.sentinels.add(
        new ServerAddress(
            address.host(),
            address.port(),
            user,
            password,
            address.encryption(),
            SENTINEL_TIMEOUT_MILLIS));
    return endpoint;
  }

  boolean hasSentinels() {
    return !sentinels.isEmpty();
  }

  /** The current address of the server. */
  ServerAddress locate() throws IOException {
    Answer latest = null;
    IOException failure = null;
    for (ServerAddress sentinel : List.copyOf(sentinels)) {
      try {
        Answer answer = ask(sentinel);
        latest = latest == null || answer.epoch() > latest.epoch() ? answer : latest;
      } catch (IOException e) {
        failure = failure == null ? e : failure;
      }
    }
    if (latest == null && failure != null) {
      throw failure;
    }
    return latest == null ? named : latest.master();
  }

  private Answer ask(ServerAddress sentinel) throws IOException {
    try (RedisConnection connection = RedisConnection.openAndPing(sentinel)) {
      // the epoch first, so that the address is at least as new
      RedisValue epoch =
          connection.call("SENTINEL", "MASTER", masterName).fields().get("config-epoch");
      List<RedisValue> address =
          connection.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", masterName).items();
      for (RedisValue other : connection.call("SENTINEL", "SENTINELS", masterName).items()) {
        Map<String, RedisValue> fields = other.fields();
        if (sentinels.size() < MAX_SENTINELS
            && !String.valueOf(fields.get("flags")).contains("down")) {
          sentinels.add(at(sentinel, fields.get("ip"), fields.get("port")));
        }
      }
      return new Answer(
          at(named, address.get(0), address.get(1)), Long.parseLong(String.valueOf(epoch)));
    }
  }

  private static ServerAddress at(
      ServerAddress login, @Nullable RedisValue host, @Nullable RedisValue port) {
    return login.at(String.valueOf(host), Integer.parseInt(String.valueOf(port)));
  }

  @Override
  public String toString() {
    return hasSentinels() ? masterName + " of Sentinel " + named : named.toString();
  }
}
