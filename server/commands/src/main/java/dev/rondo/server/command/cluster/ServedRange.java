package dev.rondo.server.command.cluster;

import dev.rondo.cluster.ring.Ring.SlotRange;
import dev.rondo.server.command.cluster.ClusterReport.KnownNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Neighbouring slots with the same nodes, in Redis's terms. Rondo's replicas are equal. Clients see
 * the coordinator as the master, which saves a forwarding: the first live replica that is in full
 * service, else one that is caught up, else the first live one. With data centres, a replica in the
 * answering node's data centre is preferred, so that clients stay there. If none is live it is the
 * first replica, because Redis also keeps naming a failed master.
 *
 * @param first the lowest slot
 * @param last the highest slot, included
 * @param replicas the other nodes with these slots, live or not, in the ring's order
 */
record ServedRange(int first, int last, KnownNode master, List<KnownNode> replicas) {

  /** The slot ranges in ascending order, omitting those without a known replica. */
  static List<ServedRange> of(ClusterReport report) {
    List<ServedRange> served = new ArrayList<>();
    for (SlotRange range : report.ranges()) {
      ServedRange next = of(range, report);
      if (next != null) {
        ServedRange before = served.isEmpty() ? null : served.getLast();
        if (before != null && before.last == next.first - 1 && before.isServedLike(next)) {
          served.set(served.size() - 1, before.until(next.last));
        } else {
          served.add(next);
        }
      }
    }
    return served;
  }

  private static @Nullable ServedRange of(SlotRange range, ClusterReport report) {
    List<KnownNode> nodes = new ArrayList<>();
    range
        .replicas()
        .forEach(id -> {
          KnownNode node = report.node(id);
          if (node != null) {
            nodes.add(node);
          }
        });
    if (nodes.isEmpty()) {
      return null;
    }
    KnownNode master = master(nodes, report.dataCentre());
    nodes.remove(master);
    return new ServedRange(range.first(), range.last(), master, List.copyOf(nodes));
  }

  private static KnownNode master(List<KnownNode> nodes, String here) {
    return nodes.stream()
        .filter(KnownNode::isLive)
        .min(
            Comparator.comparingInt(node ->
                MasterRank.of(
                    node.dataCentre().equals(here),
                    node.isCaughtUp(),
                    node.member().isInFullService())))
        .orElse(nodes.getFirst());
  }

  /** The replicas in the master's data centre. */
  Stream<KnownNode> nearReplicas() {
    return replicas.stream().filter(node -> node.dataCentre().equals(master.dataCentre()));
  }

  /** Whether the master is live, but more than half of the nodes in its data centre are not. */
  boolean isMostlyUnreachable() {
    List<KnownNode> near = Stream.concat(Stream.of(master), nearReplicas()).toList();
    return master.isLive() && 2 * near.stream().filter(KnownNode::isLive).count() < near.size();
  }

  /** Whether another range has the same master and the same replicas. */
  boolean isServedLike(ServedRange other) {
    return master.equals(other.master) && replicas.equals(other.replicas);
  }

  private ServedRange until(int newLast) {
    return new ServedRange(first, newLast, master, replicas);
  }
}
