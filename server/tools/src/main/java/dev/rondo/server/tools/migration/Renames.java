package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.RedisConnection;
import dev.rondo.storage.key.Key;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the new names that RENAME and MOVE give to keys. It subscribes on every node, because
 * events between nodes may be late or lost, whereas a node's own events precede its reply to PING,
 * or the connection breaks. Not thread-safe.
 */
final class Renames implements Closeable {

  private static final Set<String> EVENTS = Set.of("rename_to", "move_to");
  private static final String PAUSE_MILLIS = "250";

  private final List<ServerAddress> nodes;
  private final List<RedisConnection> subscribers = new ArrayList<>();
  private final Set<Key> names = new LinkedHashSet<>();

  Renames(List<ServerAddress> nodes) {
    this.nodes = nodes;
  }

  void subscribe() throws IOException {
    for (ServerAddress node : nodes) {
      RedisConnection connection = RedisConnection.openAndPing(node);
      subscribers.add(connection);
      connection.call(
          "PSUBSCRIBE", EventMessage.pattern(AddedEvents.add(connection, "gE"), "*_to"));
    }
  }

  /** Reads the events up to now. Call it often, because a node limits the unread ones. */
  void receive() throws IOException {
    for (RedisConnection subscriber : subscribers) {
      Optional<EventMessage> next = EventMessage.of(subscriber.call("PING").items());
      while (next.isPresent()) {
        if (EVENTS.contains(next.get().event())) {
          names.add(next.get().key());
        }
        next = EventMessage.of(subscriber.read().orThrow().items());
      }
    }
  }

  /** Returns the new names since the previous call. */
  List<Key> take() throws IOException {
    receive();
    List<Key> taken = List.copyOf(names);
    names.clear();
    return taken;
  }

  /** Delays the writes of all clients for a moment, so that keys keep their names. */
  void pauseWrites() throws IOException {
    for (ServerAddress node : nodes) {
      try (RedisConnection connection = RedisConnection.openAndPing(node)) {
        connection.call("CLIENT", "PAUSE", PAUSE_MILLIS, "WRITE");
      }
    }
  }

  @Override
  public void close() {
    subscribers.forEach(RedisConnection::close);
  }
}
