package dev.rondo.cluster.region;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.storage.bytes.Murmur3;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.version.LeaseActors;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The nodes of a ring that have one {@code data-centre}. Immutable. */
public final class Region {
  private final String name;
  private final int number;
  private final List<NodeId> nodes;
  private final List<List<NodeId>> bySlot = new ArrayList<>(Slots.COUNT);
  private final Set<List<NodeId>> placements;

  Region(String name, Ring ring) {
    this.name = name;
    // clusters that merge may have equal names, and their ballots must not replace each other
    int hash = Murmur3.hash32(name.getBytes(StandardCharsets.UTF_8));
    this.number = 1 + Math.floorMod(hash ^ ring.identity().leaseName(), Integer.MAX_VALUE);
    this.nodes =
        ring.nodes().stream()
            .filter(node -> node.dataCentre().equals(name))
            .map(RingNode::id)
            .toList();
    Map<List<NodeId>, List<NodeId>> shared = new HashMap<>();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      bySlot.add(
          shared.computeIfAbsent(
              ring.preferenceList(slot), all -> all.stream().filter(nodes::contains).toList()));
    }
    this.placements = Set.copyOf(shared.values());
  }

  public String name() {
    return name;
  }

  /** The region's name in vector clocks and messages; positive. */
  public int number() {
    return number;
  }

  /** The id under which hints for the whole region are kept. No node has it. */
  public NodeId hintTarget() {
    return new NodeId(LeaseActors.ofRegion(number));
  }

  public List<NodeId> nodes() {
    return nodes;
  }

  /** The different sets of replicas that its slots have. */
  Set<List<NodeId>> placements() {
    return placements;
  }

  /** The region's replicas of a slot, in the order of the ring. */
  public List<NodeId> replicas(int slot) {
    return bySlot.get(slot);
  }
}
