package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.placement.ring.Ring;
import dev.rondo.cluster.placement.ring.RingNode;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only way into a cluster; see "Admission" in {@code cluster/RING.md}. Nodes of different
 * clusters exchange only gossip, from which each decides whether it enters the other's cluster.
 * Thread-safe.
 */
public final class ClusterAdmission {
  /** What an operator can do about a node of another cluster. */
  public static final String REMEDY =
      "If a data directory is left over from a former cluster, stop its node and start it with an empty one. To merge the clusters, start or forget all their missing nodes";

  private static final Logger LOG = LoggerFactory.getLogger(ClusterAdmission.class);

  /** Clusters that can merge do so within this many ticks: five seconds. */
  private static final int TICKS_UNTIL_LOGGED = 20;

  private static final int TICKS_A_REMINDER = 240;

  /** In so many ticks, a new node hears of a serving cluster besides a leftover directory. */
  private static final int TICKS_TO_MEET_ALL = 8;

  private final RingHolder rings;
  private final Membership membership;

  /** Used only by {@link #tick}. */
  private long strangerTicks;

  /** For how long this node has been in contact with others, and with at most one cluster. */
  private volatile long undisputedTicks;

  public ClusterAdmission(RingHolder rings, Membership membership) {
    this.rings = rings;
    this.membership = membership;
    rings.enterOnlyIf((own, other) -> mayEnter(membership.view(), own, other));
  }

  /** Whether a message may be handled. After a start, gossip has not named all members yet. */
  public boolean accepts(NodeId from, Message message) {
    return message instanceof Message.Gossip
        || (!membership.refuses(from)
            && (message instanceof Message.Reply
                || membership.knows(from)
                || rings.members().contains(from)));
  }

  /** Whether this node may take a cluster's ring as its first, or in place of a losing one. */
  private boolean mayEnter(MembershipView view, @Nullable Ring own, Ring other) {
    Set<NodeId> live =
        Stream.concat(view.live().stream(), view.strangers().stream())
            .map(Member::id)
            .collect(Collectors.toSet());
    if (own == null) {
      return other.contains(view.self().id())
          || serves(other, live)
          || (undisputedTicks >= TICKS_TO_MEET_ALL && live.stream().anyMatch(other::contains));
    }
    NodeId cluster = other.identity().founder();
    boolean hasMergeBegun =
        view.strangers().stream()
            .anyMatch(
                node -> own.contains(node.id()) && cluster.equals(node.affiliation().cluster()));
    // the other cluster may be missing the very node that this one is to replace
    boolean mayBeWipedSeed = own.identity().isProvisional() || !own.isFullyReplicated();
    return (hasMergeBegun || isWhole(own, live))
        && (mayBeWipedSeed ? serves(other, live) : isWhole(other, live));
  }

  private static boolean isWhole(Ring ring, Set<NodeId> live) {
    return ring.nodes().stream().map(RingNode::id).allMatch(live::contains);
  }

  /** Whether some nodes are a majority of each slot's replicas. */
  static boolean serves(Ring ring, Set<NodeId> live) {
    return ring.ranges().stream()
        .map(Ring.SlotRange::replicas)
        .allMatch(
            replicas -> 2 * replicas.stream().filter(live::contains).count() > replicas.size());
  }

  /**
   * Watches the other clusters, and logs the nodes that stay in one; called four times a second.
   */
  public void tick() {
    MembershipView view = membership.view();
    long clusters =
        view.live().stream()
            .map(node -> node.affiliation().cluster())
            .filter(Objects::nonNull)
            .distinct()
            .count();
    undisputedTicks = clusters > 1 || view.liveOthers().isEmpty() ? 0 : undisputedTicks + 1;
    strangerTicks = view.strangers().isEmpty() ? 0 : strangerTicks + 1;
    if (strangerTicks % TICKS_A_REMINDER == TICKS_UNTIL_LOGGED) {
      LOG.error(
          "refused the nodes at {}: they do not belong to this node's cluster {}. {}",
          view.strangers().stream().map(Member::busAddress).toList(),
          view.self().affiliation().cluster(),
          REMEDY);
    }
  }
}
