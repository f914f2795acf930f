package dev.rondo.server.admin.doctor;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring.SlotRange;
import dev.rondo.server.admin.doctor.Layout.Node;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Counts the slots that have a quorum among some nodes. A quorum is a majority of a slot's
 * replicas, or more if a default level needs more. If a level takes data centres into account, each
 * data centre needs its own majority, because each has clients. For LOCAL levels, one that is
 * unreachable as a whole does not count.
 */
final class Quorums {
  /** The ranges of slots with the same replicas. */
  private final Map<List<NodeId>, BitSet> slotsByReplicas = new HashMap<>();

  private final Map<NodeId, String> dataCentres = new HashMap<>();
  private final List<Level> levels;
  private final int minReplicas;
  private final Set<String> lostDataCentres;

  Quorums(Layout layout) {
    this(layout, 0);
  }

  /**
   * @param minReplicas how many replicas a slot needs beside the first, whatever the levels
   */
  Quorums(Layout layout, int minReplicas) {
    this.minReplicas = minReplicas;
    levels = layout.levels();
    lostDataCentres = layout.lostDataCentres();
    for (Node node : layout.nodes()) {
      dataCentres.put(node.id(), node.dataCentre());
    }
    add(layout.ranges());
    if (layout.change() != null) {
      add(layout.change().alsoWritten());
    }
  }

  private void add(List<SlotRange> ranges) {
    for (SlotRange range : ranges) {
      slotsByReplicas
          .computeIfAbsent(range.replicas(), _ -> new BitSet())
          .set(range.first(), range.last() + 1);
    }
  }

  /** How many slots would have no quorum if {@code failures} of the present nodes failed. */
  int slotsLost(Set<NodeId> present, int failures) {
    return slots(replicas -> spare(replicas, present::contains) < failures);
  }

  /** How many of a node's slots have no quorum among the other present nodes. */
  int slotsThatNeed(NodeId node, Set<NodeId> present) {
    return slots(replicas ->
        replicas.contains(node)
            && spare(replicas, other -> !other.equals(node) && present.contains(other)) < 0);
  }

  private int slots(Predicate<List<NodeId>> condition) {
    BitSet found = new BitSet();
    slotsByReplicas.forEach((replicas, slots) -> {
      if (condition.test(replicas)) {
        found.or(slots);
      }
    });
    return found.cardinality();
  }

  /** How many more replicas may fail; negative if there is no quorum. */
  int spare(List<NodeId> replicas, Predicate<NodeId> isPresent) {
    int least = (int) replicas.stream().filter(isPresent).count() - 1 - minReplicas;
    for (Level level : levels) {
      for (List<NodeId> voters : electorates(level, replicas)) {
        int present = 0;
        for (NodeId voter : voters) {
          present += isPresent.test(voter) ? 1 : 0;
        }
        least =
            Math.min(
                least, present - Math.max(level.required(voters.size()), voters.size() / 2 + 1));
      }
    }
    return least;
  }

  private Collection<List<NodeId>> electorates(Level level, List<NodeId> replicas) {
    return level.isLocal() || level == Level.Named.EACH_QUORUM
        ? replicas.stream()
            .filter(node ->
                !level.isLocal() || !lostDataCentres.contains(dataCentres.getOrDefault(node, "")))
            .collect(Collectors.groupingBy(node -> dataCentres.getOrDefault(node, "")))
            .values()
        : List.of(replicas);
  }
}
