package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.ring.Donors;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.upgrade.Feature;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only way into a cluster; see "Admission" in {@code cluster/RING.md}. Nodes of different
 * clusters exchange only gossip. Contact alone makes no cluster that has stored a key enter
 * another. Thread-safe.
 */
public final class ClusterAdmission {
  /** What an operator can do about a node of another cluster. */
  public static final String REMEDY =
      "If a node has a wrong address or a leftover data directory, stop it, and start it with the right address or an empty directory. To merge the clusters, start or forget all their missing nodes, and run this on a node of the cluster that is to be given up, with the id of the other";

  private static final Logger LOG = LoggerFactory.getLogger(ClusterAdmission.class);

  /** Clusters that can merge do so within this many ticks: five seconds. */
  private static final int TICKS_UNTIL_LOGGED = 20;

  private static final int TICKS_A_REMINDER = 240;

  /** The ticks in which gossip brings a node the reports of all nodes that it can reach. */
  private static final int TICKS_TO_MEET_ALL = 8;

  /** An operator's consent to a merge lasts for this many ticks: a minute. */
  private static final int TICKS_OF_CONSENT = 240;

  private record Consent(NodeId cluster, long lastTick) {}

  private final RingHolder rings;
  private final Membership membership;

  /** Used only by {@link #tick}. */
  private long strangerTicks;

  /** For how long this node has been in contact with others, and with at most one cluster. */
  private volatile long undisputedTicks;

  /** For how long a node of another cluster has reported that it has stored a key. */
  private volatile long usedStrangerTicks;

  private final AtomicLong ticks = new AtomicLong();
  private volatile @Nullable Consent consent;

  public ClusterAdmission(RingHolder rings, Membership membership) {
    this.rings = rings;
    this.membership = membership;
    rings.enterOnlyIf(this::mayEnter);
  }

  /** Whether a message may be handled. After a start, gossip has not named all members yet. */
  public boolean accepts(NodeId from, Message message) {
    return message instanceof Message.Gossip
        || (!membership.refuses(from)
            && (message instanceof Message.Reply
                || membership.knows(from)
                || rings.members().contains(from)));
  }

  /**
   * Lets this node, and after it the others of its ring, enter another cluster.
   *
   * @throws PlanRefusedException if that is not possible now
   */
  public void merge(NodeId cluster) {
    MembershipView view = membership.view();
    Ring own = rings.ring();
    if (own == null) {
      throw new PlanRefusedException("this node has no ring");
    }
    if (own.identity().founder().equals(cluster)) {
      throw new PlanRefusedException("this node is in cluster " + cluster + " already");
    }
    if (!Feature.MERGE_BY_COMMAND.isIn(own.identity().version())) {
      throw new PlanRefusedException("the upgrade of this cluster is not complete");
    }
    if (strangersOf(view, cluster).findAny().isEmpty()) {
      throw new PlanRefusedException("no node of cluster " + cluster + " is in contact");
    }
    if (!isWhole(own, live(view))) {
      throw new PlanRefusedException("a node of this cluster is down: start or forget it first");
    }
    consent = new Consent(cluster, ticks.get() + TICKS_OF_CONSENT);
  }

  /** Whether this node may take a cluster's ring as its first, or in place of its own. */
  private boolean mayEnter(@Nullable Ring own, Ring other, Donors ofOther) {
    MembershipView view = membership.view();
    NodeId self = view.self().id();
    Set<NodeId> live = live(view);
    if (own == null) {
      return other.contains(self)
          || serves(other, live)
          || (undisputedTicks >= TICKS_TO_MEET_ALL && live.stream().anyMatch(other::contains));
    }
    NodeId cluster = other.identity().founder();
    Set<NodeId> there = strangersOf(view, cluster).map(Member::id).collect(Collectors.toSet());
    // the first node of a ring that enters another cluster records the others there
    boolean follows = ofOther.active().contains(self) && there.stream().anyMatch(own::contains);
    boolean leads = isWhole(own, live) && (hasConsent(cluster) || yields(view, own, other));
    // the other cluster may be missing the very node that this one is to replace
    boolean mayBeWipedSeed = own.identity().isProvisional() || !own.isFullyReplicated();
    return (follows || leads) && (mayBeWipedSeed ? serves(other, there) : isWhole(other, there));
  }

  private boolean hasConsent(NodeId cluster) {
    Consent given = consent;
    return given != null && given.cluster().equals(cluster) && ticks.get() <= given.lastTick();
  }

  /**
   * Whether this cluster has never stored a key, and so gives way. If it has precedence, it first
   * waits until all nodes of the other know that theirs has one: otherwise each could enter the
   * other.
   */
  private boolean yields(MembershipView view, Ring own, Ring other) {
    boolean isUnused =
        rings.donors().active().isEmpty()
            && view.live().stream().allMatch(node -> node.affiliation().isUnused())
            && own.nodes().stream().map(RingNode::id).allMatch(view::isLive);
    return isUnused
        && (other.supersedes(own)
            || (usedStrangerTicks >= TICKS_TO_MEET_ALL
                && strangersOf(view, other.identity().founder())
                    .anyMatch(node -> !node.affiliation().isUnused())));
  }

  private static Stream<Member> strangersOf(MembershipView view, NodeId cluster) {
    return view.strangers().stream().filter(node -> cluster.equals(node.affiliation().cluster()));
  }

  private static Set<NodeId> live(MembershipView view) {
    return Stream.concat(view.live().stream(), view.strangers().stream())
        .map(Member::id)
        .collect(Collectors.toSet());
  }

  /** A node of another cluster as messages name it. */
  public static String describe(Member stranger) {
    return "%s (cluster %s)".formatted(stranger.clientAddress(), stranger.affiliation().cluster());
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
    boolean isAnyUsed = view.strangers().stream().anyMatch(node -> !node.affiliation().isUnused());
    usedStrangerTicks = isAnyUsed ? usedStrangerTicks + 1 : 0;
    ticks.incrementAndGet();
    if (strangerTicks % TICKS_A_REMINDER == TICKS_UNTIL_LOGGED) {
      LOG.error(
          "refused the nodes at {}: they do not belong to this node's cluster {}. {}. Here that is: rondo merge {}",
          view.strangers().stream().map(ClusterAdmission::describe).toList(),
          view.self().affiliation().cluster(),
          REMEDY,
          view.strangers().getFirst().affiliation().cluster());
    }
  }
}
