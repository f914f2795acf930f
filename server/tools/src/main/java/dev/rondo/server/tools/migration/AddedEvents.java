package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes nodes of Rondo publish keyspace events until it is closed, or the process ends. Their
 * {@code notify-keyspace-events} does not change, because the application may depend on it.
 */
public final class AddedEvents implements AutoCloseable {
  private final List<RedisConnection> connections = new ArrayList<>();

  /** Adds all events of commands on these nodes. */
  public void addAll(List<ServerAddress> nodes) throws IOException {
    for (ServerAddress node : nodes) {
      RedisConnection connection = RedisConnection.openAndPing(node);
      connections.add(connection);
      var _ = add(connection, "AE");
      // a node never closes a subscriber for being idle
      connection.call("SUBSCRIBE", "__keyevent@0__:none");
    }
  }

  /** Adds letters for as long as a connection lasts, and returns all that its node publishes. */
  static String add(RedisConnection connection, String letters) throws IOException {
    return connection.call("CLIENT", "EVENTS", letters).toString();
  }

  @Override
  public void close() {
    connections.forEach(RedisConnection::close);
  }
}
