package dev.rondo.server.keyspace.blocking;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/** The queues of clients that wait for one target, in the order of their creation. */
final class ClientQueues {
  private final Map<Object, ClientQueue> queues = new LinkedHashMap<>();

  /** The queue of a client; its own one if it never waits behind others. */
  ClientQueue of(BlockedClient client) {
    return queues.computeIfAbsent(name(client), _ -> new ClientQueue());
  }

  /** Removes a client. */
  void leave(BlockedClient client) {
    queues.computeIfPresent(
        name(client),
        (_, queue) -> {
          queue.leave(client);
          return queue.isEmpty() ? null : queue;
        });
  }

  Collection<ClientQueue> all() {
    return queues.values();
  }

  boolean isEmpty() {
    return queues.isEmpty();
  }

  private static Object name(BlockedClient client) {
    String name = client.call.line();
    return name == null ? client : name;
  }
}
