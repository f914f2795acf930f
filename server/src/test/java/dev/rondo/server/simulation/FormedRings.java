package dev.rondo.server.simulation;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingCodec;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Rings by the data centres of their nodes, for clusters that have formed before: making one takes
 * longer than most simulations of it.
 */
final class FormedRings {
  private record Layout(List<String> centres, int replicas) {}

  private static final Map<Layout, byte[]> RINGS = new ConcurrentHashMap<>();

  private FormedRings() {}

  /** Starts a cluster with a ring of all its nodes, and waits until it serves. */
  static SimCluster formed(SimCluster cluster) {
    return cluster.formed(encoded(cluster));
  }

  /** As {@link #formed}, with one node that coordinates all slots. */
  static SimCluster together(SimCluster cluster) {
    return cluster.formed(RingCodec.encode(RingCodec.decode(encoded(cluster)).withTogether(true)));
  }

  private static byte[] encoded(SimCluster cluster) {
    return RINGS.computeIfAbsent(
        new Layout(cluster.members.stream().map(SimMember::dataCentre).toList(), cluster.replicas),
        layout -> RingCodec.encode(ring(cluster)));
  }

  private static Ring ring(SimCluster cluster) {
    List<RingNode> nodes =
        cluster.members.stream()
            .map(member -> new RingNode(member.id(), 100, "", member.dataCentre()))
            .toList();
    return new TokenAllocator(new NodeId(1)).create(nodes, cluster.replicas);
  }
}
