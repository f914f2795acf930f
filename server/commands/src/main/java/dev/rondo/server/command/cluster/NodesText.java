package dev.rondo.server.command.cluster;

import dev.rondo.server.command.cluster.ClusterReport.KnownNode;
import dev.rondo.server.command.cluster.SlotMap.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The lines of CLUSTER NODES and CLUSTER REPLICAS (Redis command page CLUSTER NODES): {@code <id>
 * <ip:port@cport> <flags> <master> <ping-sent> <pong-recv> <config-epoch> <link-state> <slots>}.
 *
 * <p>Gossip has no pings of its own: both times are 0. The epoch is the ring's.
 */
final class NodesText {
  private final SlotMap map;
  private final ClusterReport report;
  private final List<ServedRange> served;

  NodesText(SlotMap map) {
    this.map = map;
    this.report = map.report();
    this.served = ServedRange.of(report);
  }

  /**
   * A line for each node: a master with the slots that it coordinates, or a replica of the only
   * master.
   *
   * @param listsReplicas whether a node's client port follows as the replica of its own direct
   *     port; a line can name only one master
   */
  String nodes(boolean listsReplicas) {
    Map<String, List<int[]>> slots = new TreeMap<>();
    for (ServedRange range : served) {
      append(slots.computeIfAbsent(idOf(range.master()), _ -> new ArrayList<>()), range);
    }
    StringBuilder text = new StringBuilder();
    for (KnownNode node : report.present()) {
      // clients add up the replies of all masters, also of those without slots
      if (map.hasOneMaster() && !slots.isEmpty() && !slots.containsKey(idOf(node))) {
        text.append(line(map.master(node), "slave", idOf(served.getFirst().master()))).append('\n');
        continue;
      }
      text.append(line(map.master(node), "master", "-"));
      for (int[] run : slots.getOrDefault(idOf(node), List.of())) {
        text.append(' ').append(run[0] == run[1] ? "" + run[0] : run[0] + "-" + run[1]);
      }
      text.append('\n');
      for (Endpoint replica :
          map.replicas(Stream.of(node).filter(it -> listsReplicas && map.hasDirectPort(it)))) {
        text.append(line(replica, "slave", idOf(node))).append('\n');
      }
    }
    return text.toString();
  }

  /** Merges adjacent ranges. */
  private static void append(List<int[]> runs, ServedRange range) {
    int[] before = runs.isEmpty() ? null : runs.getLast();
    if (before != null && before[1] == range.first() - 1) {
      before[1] = range.last();
    } else {
      runs.add(new int[] {range.first(), range.last()});
    }
  }

  /** A line for each replica of the slots that the given node coordinates. */
  List<String> replicasOf(KnownNode master) {
    return map
        .replicasOf(served.stream().filter(range -> range.master().equals(master)).toList())
        .stream()
        .map(replica -> line(replica, "slave", idOf(master)))
        .collect(Collectors.toList());
  }

  private String line(Endpoint endpoint, String role, String masterId) {
    KnownNode node = endpoint.node();
    boolean isSelf = endpoint.id().equals(ClusterIds.of(report.self()));
    return "%s %s:%d@%d %s%s%s %s 0 0 %d %s"
        .formatted(
            endpoint.id(),
            endpoint.address().host(),
            endpoint.address().port(),
            node.member().busAddress().port(),
            isSelf ? "myself," : "",
            role,
            switch (node.status()) {
              case LIVE -> "";
              case SUSPECT -> ",fail?";
              case DOWN -> ",fail";
            },
            masterId,
            report.epoch(),
            node.isLive() ? "connected" : "disconnected");
  }

  private static String idOf(KnownNode node) {
    return ClusterIds.of(node.id());
  }
}
