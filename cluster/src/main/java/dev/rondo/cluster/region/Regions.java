package dev.rondo.cluster.region;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The regions of one ring, as a node sees them. Immutable.
 *
 * @param ring null before the node has one
 * @param own null if the ring has no node of this node's region
 * @param all empty unless there are several
 */
public record Regions(
    @Nullable Ring ring, @Nullable Region own, List<Region> others, List<Region> all) {
  public static final Regions NONE = of(null, "");

  /** The regions of a ring, for a node of the named one. */
  public static Regions of(@Nullable Ring ring, String here) {
    if (ring == null || !existIn(ring)) {
      return new Regions(ring, null, List.of(), List.of());
    }
    List<Region> all = names(ring).stream().map(name -> new Region(name, ring)).toList();
    return new Regions(
        ring,
        all.stream().filter(region -> region.name().equals(here)).findAny().orElse(null),
        all.stream().filter(region -> !region.name().equals(here)).toList(),
        all);
  }

  /** Whether the regions of a ring have their own leases. */
  public static boolean existIn(Ring ring) {
    return names(ring).size() > 1;
  }

  private static List<String> names(Ring ring) {
    return ring.nodes().stream().map(RingNode::dataCentre).distinct().sorted().toList();
  }

  /** Whether LOCAL levels have their own scope. */
  public boolean exist() {
    return !all.isEmpty();
  }

  /** This region's replicas of a slot. */
  public List<NodeId> replicas(int slot) {
    return own == null ? List.of() : own.replicas(slot);
  }

  /** This region's nodes. */
  public List<NodeId> nodes() {
    return own == null ? List.of() : own.nodes();
  }

  public @Nullable Region find(Predicate<Region> condition) {
    return all.stream().filter(condition).findAny().orElse(null);
  }
}
