package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which leases the nodes of a data centre request, by one view of the members. Immutable.
 *
 * @param nodes those that have every key, ascending by id; empty if each slot follows the ring
 * @param leader requests the leases that no other node wants; null without such nodes
 * @param isGathered whether the leader requests all leases
 */
public record Leadership(
    MembershipView view, List<NodeId> nodes, @Nullable NodeId leader, boolean isGathered) {

  /** Chooses the leader among nodes that have every key. */
  public static Leadership of(MembershipView view, List<NodeId> nodes) {
    NodeId leader = fittest(view, nodes);
    boolean isGathered =
        leader != null
            && (claimOf(view, leader).role() == LeaseClaim.Role.EXCLUSIVE
                || nodes.stream()
                    .filter(node -> !node.equals(leader) && view.isLive(node))
                    .noneMatch(node -> claimOf(view, node).role().wantsOwnSlots()));
    return new Leadership(view, nodes, leader, isGathered);
  }

  /** The node that would lead if the leader failed; null if there is no other. */
  public @Nullable NodeId successor() {
    return fittest(view, Lists.filter(nodes, node -> !node.equals(leader)));
  }

  private static @Nullable NodeId fittest(MembershipView view, List<NodeId> nodes) {
    return nodes.stream()
        .max(
            Comparator.comparingInt((NodeId node) -> fitness(view, node))
                .thenComparing(byClaim(view)))
        .orElse(null);
  }

  private static int fitness(MembershipView view, NodeId node) {
    Member member = view.member(node);
    if (member == null || !view.isLive(node)) {
      return 0;
    } else if (member.state() != MemberState.UP) {
      return 1;
    }
    return switch (member.share().phase()) {
      case STOPPING -> 2;
      case SLOW -> 3;
      case WARMING_UP -> 4;
      case FULL -> 5;
    };
  }

  private static Comparator<NodeId> byClaim(MembershipView view) {
    return Comparator.comparingInt((NodeId node) -> claimOf(view, node).number())
        .thenComparing(Comparator.reverseOrder());
  }

  private static LeaseClaim claimOf(MembershipView view, NodeId node) {
    Member member = view.member(node);
    return member == null ? LeaseClaim.NONE : member.claim();
  }

  public LeaseClaim claimOf(NodeId node) {
    return claimOf(view, node);
  }

  /** Sorts nodes in the order in which they would lead if all were fit. */
  public static List<NodeId> succession(MembershipView view, List<NodeId> nodes) {
    return nodes.stream().sorted(byClaim(view).reversed()).toList();
  }

  /** The nodes that would take the leases from this one if they were fit. */
  public List<NodeId> above(NodeId node) {
    return Lists.filter(nodes, other -> byClaim(view).compare(other, node) > 0);
  }

  /** Whether a node requests the lease of a slot, unless an earlier replica of the slot does. */
  public boolean accepts(NodeId node, int slot) {
    Member member = view.member(node);
    return member != null
        && (node.equals(leader)
            || (member.share().contains(slot)
                && (leader == null || (!isGathered && member.claim().wants(slot)))));
  }
}
