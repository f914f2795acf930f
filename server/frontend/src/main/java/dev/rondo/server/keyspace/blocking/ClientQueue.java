package dev.rondo.server.keyspace.blocking;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The queue of clients that wait for one target. */
final class ClientQueue {
  private final Set<BlockedClient> clients = new LinkedHashSet<>();

  /** Newly added clients; some may already have made their first attempt. */
  private final Set<BlockedClient> newClients = new LinkedHashSet<>();

  void join(BlockedClient client) {
    clients.add(client);
  }

  void joinAsNew(BlockedClient client) {
    newClients.add(client);
  }

  void leave(BlockedClient client) {
    clients.remove(client);
    newClients.remove(client);
  }

  boolean isEmpty() {
    return clients.isEmpty();
  }

  @Nullable BlockedClient first() {
    return clients.isEmpty() ? null : clients.iterator().next();
  }

  /** Whether an earlier client is being served. */
  boolean isBeingServed() {
    BlockedClient first = first();
    return first != null && first.state == BlockedClient.State.TRYING && first.woken;
  }

  /** Removes and returns the clients that have not tried yet. */
  List<BlockedClient> takeNewClients() {
    List<BlockedClient> taken = new ArrayList<>(newClients);
    newClients.clear();
    taken.removeIf(client -> client.state != BlockedClient.State.NEW);
    return taken;
  }
}
