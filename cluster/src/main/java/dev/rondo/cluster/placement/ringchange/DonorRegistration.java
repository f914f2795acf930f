package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.ring.Donors;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.ring.TopologyCodec;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records {@link Donors} with the ring, so that a cluster remembers one that is down while all
 * other nodes restart. For one thread at a time.
 */
public final class DonorRegistration {
  /** The nodes of one cluster that have stored this node as a donor, and the open requests. */
  private record Round(NodeId cluster, Set<NodeId> stored, Set<NodeId> asked) {}

  private final RingHolder rings;
  private final Membership membership;
  private final RingSender sender;
  private @Nullable Round round;

  public DonorRegistration(RingHolder rings, Membership membership, RingSender sender) {
    this.rings = rings;
    this.membership = membership;
    this.sender = sender;
    rings.addListener(this::forgetLost);
    rings.followedBy(this::followers);
  }

  /**
   * The other nodes of this node's former ring have other rows, and may fail before they follow.
   */
  private List<NodeId> followers(Ring former) {
    MembershipView view = membership.view();
    return former.contains(view.self().id())
        ? view.liveOthers().stream().filter(former::contains).toList()
        : List.of();
  }

  private void forgetLost(@Nullable Topology before, Topology after) {
    for (NodeId donor : rings.donors().active()) {
      if (before != null && after.hasLost(donor, before)) {
        rings.record(Donors.forgotten(donor));
      }
    }
  }

  /** Records what gossip says of other nodes, and whether this node is a donor. */
  void update(boolean isDonor) {
    MembershipView view = membership.view();
    NodeId self = view.self().id();
    // a node that has no ring yet cannot record itself, but requests already wait for it
    rings.record(Donors.of(view.donors()));
    Donors donors = rings.donors();
    if (isDonor != donors.active().contains(self)) {
      rings.record(donors.nextStepOf(self));
    }
    donors.active().stream().filter(view::hasLeft).map(Donors::forgotten).forEach(rings::record);
  }

  /**
   * Whether this node may begin its handover: all live nodes of the ring, and a majority of each
   * slot's replicas, have stored it as a donor. Asks those that have not.
   */
  boolean confirm() {
    Topology topology = rings.topology();
    if (topology == null) {
      return false;
    }
    MembershipView view = membership.view();
    Donors donors = rings.donors();
    if (!donors.active().contains(view.self().id())) {
      return false;
    }
    Round current = roundIn(topology.identity().founder());
    current.stored.add(view.self().id());
    current.stored.addAll(topology.gone()); // gone nodes are in no majority that serves
    List<NodeId> missing =
        rings.members().stream()
            .filter(node -> view.isLive(node) && !current.stored.contains(node))
            .toList();
    if (missing.isEmpty()) {
      return ClusterAdmission.serves(topology.ring(), current.stored);
    }
    byte[] bytes = TopologyCodec.encode(topology, donors);
    for (NodeId node : missing) {
      if (current.asked.add(node)) {
        sender.send(
            node,
            bytes,
            reply -> {
              if (reply.epoch() == topology.epoch()) {
                current.stored.add(node);
              }
              current.asked.remove(node);
            });
      }
    }
    return false;
  }

  private Round roundIn(NodeId cluster) {
    if (round == null || !round.cluster.equals(cluster)) {
      round = new Round(cluster, ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
    }
    return round;
  }
}
