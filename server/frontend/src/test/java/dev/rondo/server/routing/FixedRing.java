package dev.rondo.server.routing;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.request.coordinator.SettledCluster;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The ring of {@link FrontEnds}, and the state of its nodes. All nodes have the same view. */
public final class FixedRing {
  private static final int FIRST_PORT = 7000;

  public final Set<NodeId> dead = new HashSet<>();
  final Set<NodeId> laggards = new HashSet<>();

  /** The nodes that warm up, are slow or stop. They accept no leases. */
  final Set<NodeId> cold = new HashSet<>();

  /** The node that still holds all leases, whatever the ring says. */
  @Nullable NodeId leaseholder;

  /** False while a node of the previous release is a member. */
  boolean isUpgraded = true;

  final Map<NodeId, String> centres = new HashMap<>();

  /** Whether the further replicas of a slot are the nodes before its primary. */
  public boolean walksBackwards;

  private final List<NodeId> nodes = new ArrayList<>();
  private final int replicas;

  FixedRing(int replicas) {
    this.replicas = replicas;
  }

  /** Adds a node, and returns its view of the cluster. */
  ClusterState join(NodeId id) {
    nodes.add(id);
    return new View(id);
  }

  NodeId nodeAt(NodeAddress address) {
    return nodes.get(address.port() - FIRST_PORT);
  }

  /** The replicas of a slot: each node is the primary of an equal share of the slots. */
  List<NodeId> replicasOf(int slot) {
    int primary = slot * nodes.size() / Slots.COUNT;
    List<NodeId> all = new ArrayList<>();
    for (int i = 0; i < Math.min(replicas, nodes.size()); i++) {
      all.add(nodes.get(Math.floorMod(primary + (walksBackwards ? -i : i), nodes.size())));
    }
    return all;
  }

  private final class View implements SettledCluster {

    private final NodeId id;

    View(NodeId id) {
      this.id = id;
    }

    @Override
    public NodeId self() {
      return id;
    }

    @Override
    public boolean has(Feature feature) {
      return isUpgraded;
    }

    @Override
    public long epoch() {
      return 1;
    }

    @Override
    public List<NodeId> replicas(int slot) {
      return replicasOf(slot);
    }

    @Override
    public Iterable<NodeId> fallbacks(int slot) {
      List<NodeId> own = replicasOf(slot);
      return nodes.stream().filter(node -> !own.contains(node)).toList();
    }

    @Override
    public boolean isLive(NodeId node) {
      return node.equals(id) || !dead.contains(node);
    }

    @Override
    public boolean isCaughtUp(NodeId node) {
      return !laggards.contains(node);
    }

    @Override
    public boolean accepts(NodeId node, int slot) {
      return !cold.contains(node);
    }

    @Override
    public boolean isLagging(NodeId node) {
      return cold.contains(node) || !isCaughtUp(node);
    }

    @Override
    public @Nullable NodeId writeCoordinator(int slot, Level level) {
      return leaseholder != null ? leaseholder : SettledCluster.super.writeCoordinator(slot, level);
    }

    @Override
    public @Nullable NodeAddress addressOf(NodeId node) {
      return new NodeAddress("127.0.0.1", FIRST_PORT + nodes.indexOf(node));
    }

    @Override
    public String dataCentreOf(NodeId node) {
      return centres.getOrDefault(node, "");
    }
  }
}
