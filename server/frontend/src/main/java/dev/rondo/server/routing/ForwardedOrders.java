package dev.rondo.server.routing;

import dev.rondo.cluster.data.keyspace.WriteOrder;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the write order of each client of the previous release's nodes, while it has writes in
 * flight. Thread-safe.
 */
final class ForwardedOrders {
  private final Map<String, WriteOrder> byClient = new ConcurrentHashMap<>();

  /**
   * Returns the turn of a client's next write. A client's requests arrive in order, on one
   * connection.
   *
   * @param client the client's address
   */
  WriteOrder.Turn next(String client) {
    WriteOrder.Turn[] turn = new WriteOrder.Turn[1];
    byClient.compute(
        client,
        (_, known) -> {
          WriteOrder order = known == null ? new WriteOrder(() -> forget(client)) : known;
          turn[0] = order.next();
          return order;
        });
    return turn[0];
  }

  private void forget(String client) {
    byClient.computeIfPresent(client, (_, order) -> order.isIdle() ? null : order);
  }
}
