package dev.rondo.server.routing;

import dev.rondo.cluster.keyspace.WriteOrder;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The order of the writes of other nodes' clients, for as long as some are open. Thread-safe. */
final class ForwardedOrders {
  private final Map<String, WriteOrder> byClient = new ConcurrentHashMap<>();

  /**
   * The turn of a client's next write. Its requests arrive in their order, on one connection.
   *
   * @param client its address
   */
  WriteOrder.Turn next(String client) {
    WriteOrder.Turn[] turn = new WriteOrder.Turn[1];
    byClient.compute(
        client,
        (same, known) -> {
          WriteOrder order = known == null ? new WriteOrder(() -> forget(client)) : known;
          turn[0] = order.next();
          return order;
        });
    return turn[0];
  }

  private void forget(String client) {
    byClient.computeIfPresent(client, (same, order) -> order.isIdle() ? null : order);
  }
}
