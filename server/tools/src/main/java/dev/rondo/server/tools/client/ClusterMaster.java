package dev.rondo.server.tools.client;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.storage.key.Slots;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A master of a Redis Cluster.
 *
 * @param slots whose keys it has
 */
public record ClusterMaster(ServerAddress address, BitSet slots) {
  /** A server that has all keys. */
  public static ClusterMaster alone(ServerAddress address) {
    BitSet all = new BitSet(Slots.COUNT);
    all.set(0, Slots.COUNT);
    return new ClusterMaster(address, all);
  }

  /**
   * Queries one node for all masters of its cluster.
   *
   * @param asked the address of the connected node
   * @throws IOException when slots have no master
   */
  public static List<ClusterMaster> all(RedisConnection connection, ServerAddress asked)
      throws IOException {
    Map<String, ClusterMaster> masters = new LinkedHashMap<>();
    BitSet covered = new BitSet(Slots.COUNT);
    for (RedisValue range : connection.call("CLUSTER", "SLOTS").items()) {
      List<RedisValue> parts = range.items();
      int first = (int) parts.get(0).number();
      int end = (int) parts.get(1).number() + 1;
      List<RedisValue> node = parts.get(2).items();
      // a node that does not know its own address leaves it out
      String host = node.get(0) instanceof RedisValue.Text text ? text.toString() : "";
      ServerAddress address =
          asked.at(
              host.isEmpty() || host.equals("?") ? asked.host() : host, (int) node.get(1).number());
      masters
          .computeIfAbsent(
              address.toString(), _ -> new ClusterMaster(address, new BitSet(Slots.COUNT)))
          .slots()
          .set(first, end);
      covered.set(first, end);
    }
    if (covered.cardinality() != Slots.COUNT) {
      throw new IOException(
          "%s: %d slots of the cluster have no master"
              .formatted(asked, Slots.COUNT - covered.cardinality()));
    }
    return List.copyOf(masters.values());
  }
}
