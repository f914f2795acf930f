package dev.rondo.cluster.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.gossip.Member;
import dev.rondo.cluster.gossip.MemberState;
import dev.rondo.cluster.gossip.MembershipView;
import dev.rondo.cluster.ring.ClusterIdentity;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.transport.Contact;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.cluster.transport.Transport;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the first ring, adds waiting nodes to it, and raises the cluster version. The live node
 * with the lowest id does that. If nodes disagree and two do it at once, the ring with the higher
 * epoch wins, or with equal epochs the one that the node with the higher id made, and nodes that
 * are missing in it are added by the next plan.
 *
 * <p>All nodes that wait at that moment are added by one plan; see {@link Plans}.
 */
public final class RingKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(RingKeeper.class);

  /** A missing seed is logged after so many ticks: a few seconds. */
  private static final int TICKS_UNTIL_LOGGED = 20;

  private final NodeId self;
  private final RingHolder rings;
  private final Plans plans;
  private final TokenAllocator allocator;
  private final int replicas;
  private final boolean keepsTogether;
  private final List<NodeAddress> seeds;
  private final Transport transport;
  private final long foundingDelayNanos;

  /** For how many ticks a seed has been missing. */
  private int missingTicks;

  /** Whether this node is known to be one of its own seeds, or has none. */
  private boolean mayFound;

  /** When that became known, counted from the start. */
  private long mayFoundSinceNanos;

  private boolean loggedWaiting;

  /**
   * @param replicas the number of copies of each key
   * @param keepsTogether whether one node is to coordinate all slots of a ring that this node
   *     founds
   * @param mayFound whether this node is known at its start to be one of its own seeds, or has none
   * @param seeds the nodes that create the first ring together
   * @param transport knows which of them answer
   * @param foundingDelayNanos how long to wait for all of them, multiplied by this node's position
   *     among the ids, so that the lowest one acts first
   */
  public RingKeeper(
      NodeId self,
      RingHolder rings,
      Plans plans,
      int replicas,
      boolean keepsTogether,
      boolean mayFound,
      List<NodeAddress> seeds,
      Transport transport,
      long foundingDelayNanos) {
    this.self = self;
    this.rings = rings;
    this.plans = plans;
    this.allocator = new TokenAllocator(self);
    this.replicas = replicas;
    this.keepsTogether = keepsTogether;
    this.mayFound = mayFound;
    this.seeds = seeds;
    this.transport = transport;
    this.foundingDelayNanos = foundingDelayNanos;
  }

  /** Does the next steps that are possible; called regularly. */
  public void tick(MembershipView view, long nanosSinceStart) {
    Topology topology = rings.topology();
    if (topology == null && !mayFound) {
      lookForSelfAmongSeeds(nanosSinceStart);
    }
    boolean hasWaited = nanosSinceStart >= foundingDelayNanos;
    NodeAddress missing = hasWaited ? missingSeed(view) : null;
    logMissingSeed(missing, view);
    if (topology == null && missing == null) {
      found(view, nanosSinceStart - mayFoundSinceNanos);
    } else if (topology != null && isKeeper(view, topology)) {
      plans.completeUpgrade(view);
      addJoiningNodes(view, topology.ring());
    }
  }

  /**
   * A seed's name may resolve only after the start, as that of a new pod does. Gossip keeps calling
   * the seeds, so this node then reaches itself. The other seeds get the whole delay from then on,
   * because their names are probably late, too.
   */
  private void lookForSelfAmongSeeds(long nanosSinceStart) {
    if (seeds.stream().map(transport::contact).anyMatch(Contact.with(self)::equals)) {
      mayFound = true;
      mayFoundSinceNanos = nanosSinceStart;
    } else if (nanosSinceStart >= foundingDelayNanos && !loggedWaiting) {
      loggedWaiting = true;
      LOG.warn(
          "this node has no ring and serves no keys. No seed has sent one, and it founds none until it reaches itself at the address of a seed. Seeds that do not resolve or answer: {}",
          seeds.stream().filter(seed -> transport.contact(seed) == null).toList());
    }
  }

  private void found(MembershipView view, long waitedNanos) {
    List<Member> joining = joining(view);
    long rank = joining.indexOf(view.self());
    boolean complete = rank == 0 && joining.size() >= Math.max(1, seeds.size());
    boolean waitedLongEnough = rank >= 0 && waitedNanos >= foundingDelayNanos * (rank + 1);
    if (mayFound && (complete || waitedLongEnough)) {
      LOG.info("founding a ring of {} nodes", joining.size());
      Ring ring = allocator.create(joining.stream().map(RingKeeper::ringNode).toList(), replicas);
      ring = ring.with(ClusterIdentity.of(self, view.lowestVersion()));
      rings.propose(keepsTogether ? together(ring) : ring);
    }
  }

  private static Ring together(Ring ring) {
    Optional<String> obstacle = Ring.whyNotTogether(ring.nodes(), ring.replicas());
    obstacle.ifPresent(reason -> LOG.error("cluster-keep-together has no effect: {}", reason));
    return ring.withTogether(obstacle.isEmpty());
  }

  /**
   * A seed that answers but is not a member; null when there is none. A ring without it could split
   * the nodes into two clusters.
   */
  private @Nullable NodeAddress missingSeed(MembershipView view) {
    for (NodeAddress seed : seeds) {
      Contact contact = transport.contact(seed);
      NodeId node = contact == null ? null : contact.node();
      if (contact != null && (node == null || view.member(node) == null)) {
        return seed;
      }
    }
    return null;
  }

  /** Logs a missing seed once, if it is still missing after some time. */
  private void logMissingSeed(@Nullable NodeAddress missing, MembershipView view) {
    missingTicks = missing == null ? 0 : missingTicks + 1;
    Contact contact =
        missing == null || missingTicks != TICKS_UNTIL_LOGGED ? null : transport.contact(missing);
    if (contact != null) {
      LOG.error(
          "the seed {} answers, but is not a member of this node's cluster: {}",
          missing,
          contact.node() == null
              ? contact.refusal()
              : "it may not reach this node at %s, see cluster-announce-ip"
                  .formatted(view.self().busAddress()));
    }
  }

  /**
   * Whether this node is the keeper of the ring: the live node with the lowest id that is in it and
   * not lost.
   */
  static boolean isKeeper(MembershipView view, Topology topology) {
    for (Member member : view.live()) {
      if (topology.ring().contains(member.id()) && !topology.isGone(member.id())) {
        return member.id().equals(view.self().id());
      }
    }
    return false;
  }

  private void addJoiningNodes(MembershipView view, Ring ring) {
    List<RingNode> fresh =
        joining(view).stream()
            .filter(member -> !ring.contains(member.id()))
            .map(RingKeeper::ringNode)
            .toList();
    if (!fresh.isEmpty()) {
      plans.join(view, fresh);
    }
  }

  private static List<Member> joining(MembershipView view) {
    return view.live().stream().filter(each -> each.state() == MemberState.JOINING).toList();
  }

  public static RingNode ringNode(Member member) {
    return new RingNode(member.id(), member.weight(), member.rack(), member.dataCentre());
  }
}
