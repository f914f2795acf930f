package dev.rondo.server.simulation;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.ClusterIdentity;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingCodec;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.upgrade.ClusterVersion;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/**
 * Rings by their nodes, for clusters that have formed before: making one takes longer than most
 * simulations of it.
 */
final class FormedRings {
  private record Layout(List<RingNode> nodes, int replicas) {}

  private static final Map<Layout, byte[]> RINGS = new ConcurrentHashMap<>();

  private static final NodeId FORMER_CLUSTER = new NodeId(1000);

  private FormedRings() {}

  /** Starts a cluster with a ring of all its nodes, and waits until it serves. */
  static SimCluster formed(SimCluster cluster) {
    return cluster.formed(encoded(cluster));
  }

  /** As {@link #formed}, with the ring that {@code cluster-keep-together} made in release 0.4.0. */
  static SimCluster together(SimCluster cluster) {
    return cluster.formed(RingCodec.encode(RingCodec.decode(encoded(cluster)).withTogether(true)));
  }

  /**
   * Gives a node the ring of a cluster whose other nodes are gone.
   *
   * @param isMember false for a node that was decommissioned
   * @param wins whether that ring has precedence over those of {@link #formed}
   */
  static void leaveOver(SimMember node, boolean isMember, boolean wins) {
    NodeId founder = FORMER_CLUSTER;
    List<RingNode> nodes =
        LongStream.range(0, wins ? 7 : 3)
            .mapToObj(i -> i == 1 && isMember ? node.id() : new NodeId(founder.actor() + i))
            .map(id -> new RingNode(id, 100, node.rack, node.dataCentre()))
            .toList();
    ClusterIdentity identity =
        new ClusterIdentity(founder, ClusterVersion.CURRENT, wins ? 0 : 1, false);
    node.disk.ring.save(
        RingCodec.encode(
            new TokenAllocator(founder).create(nodes, SimCluster.REPLICAS).with(identity)));
  }

  /** Whether a running node has the ring of {@link #leaveOver}. */
  static boolean isLeftOver(SimMember node) {
    Ring ring = node.node().ring();
    return ring != null && ring.identity().founder().equals(FORMER_CLUSTER);
  }

  private static byte[] encoded(SimCluster cluster) {
    List<RingNode> nodes =
        cluster.members.stream()
            .map(member -> new RingNode(member.id(), 100, member.rack, member.dataCentre()))
            .toList();
    return RINGS.computeIfAbsent(
        new Layout(nodes, cluster.replicas),
        _ -> RingCodec.encode(new TokenAllocator(new NodeId(1)).create(nodes, cluster.replicas)));
  }
}
