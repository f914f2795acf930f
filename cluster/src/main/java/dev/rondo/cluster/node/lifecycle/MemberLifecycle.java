package dev.rondo.cluster.node.lifecycle;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.placement.ringchange.RingKeeper;
import dev.rondo.cluster.region.Regions;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Plan.Phase;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The life of this node as a member, as a state machine: it receives events and the situation, and
 * returns the state that the node should have. It has no clock and changes nothing itself.
 *
 * <pre>
 *   JOINING     -> CATCHING_UP  the ring has this node, or a plan gives it slots and it has fetched
 *                               their rows
 *   CATCHING_UP -> UP           most members of the ring or of its region are live, and each live one
 *                               has delivered its hints for this run of the node
 *   UP          -> CATCHING_UP  this node was suspected and refuted that, or a node was removed from
 *                               the ring without a plan: this node may have missed writes; or its
 *                               store is stuck, refuses writes or may have lost some, for as
 *                               long as that lasts; or it is full while the others have room;
 *                               or it is about to stop; or a plan removes it as lost
 *   UP, CATCHING_UP -> JOINING  another ring won, and this node is not in it
 *   any         -> LEFT         a plan removed this node, and it has answered open requests and
 *                               delivered its hints; or the others declared it lost while it was
 *                               unreachable
 * </pre>
 *
 * <p>A node in CATCHING_UP coordinates no writes while another replica can. The states of a slot's
 * lease are described in {@code lease.LeaseStates}. Thread-safe.
 */
public final class MemberLifecycle {

  /** See {@link #yieldsForItsDisk}. */
  static final long UP_FOR_PLAN_NANOS = 5_000_000_000L;

  /** How long a node stays for its hints. Anti-entropy does the work of those that remain. */
  static final long LAST_HINTS_NANOS = 20_000_000_000L;

  private final long minNanos;
  private final long heardByAllNanos;

  @GuardedBy("this")
  private final Set<NodeId> delivered = new HashSet<>();

  @GuardedBy("this")
  private final DataLimitState dataLimit = new DataLimitState();

  @GuardedBy("this")
  private long beganNanos;

  @GuardedBy("this")
  private long becameUpNanos;

  /** When this node becomes LEFT; null while it is in the ring, or wants to be. */
  @GuardedBy("this")
  private @Nullable Long leavingNanos;

  /** Before this time, reports of members may concern the previous ring. */
  @GuardedBy("this")
  private long trustFromNanos;

  @GuardedBy("this")
  private boolean isStopping;

  @GuardedBy("this")
  private boolean deliversHints;

  /**
   * What a node knows at one moment.
   *
   * @param topology null before it has one
   * @param isDeclaredLost whether the others removed it as lost
   * @param isDismissed whether a plan removed it
   * @param hasFetchedAll whether it has fetched its slots of the plan in progress
   * @param isStoreStuck whether a commit has not ended for a long time
   * @param refusesWrites whether its disk is full or has failed
   * @param mayHaveLostWrites whether it merges the other replicas for that reason
   */
  public record Situation(
      MembershipView members,
      @Nullable Topology topology,
      boolean isDeclaredLost,
      boolean isDismissed,
      boolean hasFetchedAll,
      boolean isStoreStuck,
      boolean refusesWrites,
      boolean mayHaveLostWrites) {
    private MemberState state() {
      return members.self().state();
    }

    private NodeId self() {
      return members.self().id();
    }
  }

  /**
   * @param minNanos the least time in CATCHING_UP, so that members with hints have time to report
   * @param heardByAllNanos how long it takes until all members know a new ring
   */
  public MemberLifecycle(long minNanos, long heardByAllNanos, long nowNanos) {

    this.minNanos = minNanos;
    this.heardByAllNanos = heardByAllNanos;
    this.trustFromNanos = nowNanos;
    this.beganNanos = nowNanos;
    this.becameUpNanos = nowNanos;
  }

  /** A member has delivered all hints for the present incarnation of this node. */
  public synchronized void delivered(NodeId by, long nowNanos) {
    if (nowNanos - trustFromNanos >= 0) {
      delivered.add(by);
    }
  }

  /** This node was suspected, and has refuted that. */
  public MemberState refuted(MemberState state, long nowNanos) {
    return isInService(state) ? catchUp(nowNanos, nowNanos) : state;
  }

  /**
   * A ring that lacks a node has arrived without its plan: this node may have got slots whose rows
   * others have to send.
   */
  public MemberState nodeWasRemoved(MemberState state, long nowNanos) {
    return isInService(state) ? catchUp(nowNanos, nowNanos + heardByAllNanos) : state;
  }

  private static boolean isInService(MemberState state) {
    return state == MemberState.UP || state == MemberState.CATCHING_UP;
  }

  private synchronized MemberState catchUp(long nowNanos, long trustFrom) {
    delivered.clear();
    beganNanos = nowNanos;
    trustFromNanos = trustFrom;
    return MemberState.CATCHING_UP;
  }

  /** A plan has removed this node from the ring; it leaves once it has answered open requests. */
  public synchronized void leave(long nowNanos, long answeredWithinNanos) {
    leavingNanos = nowNanos + answeredWithinNanos;
  }

  /** Notes whether a node that leaves still has hints to deliver; called regularly. */
  public synchronized void deliversHints(boolean delivers) {
    deliversHints = delivers;
  }

  /** This node is about to stop, so other replicas should coordinate its slots. */
  public synchronized void stop() {
    isStopping = true;
  }

  /**
   * Notes whether this node refuses new data because of their limit; called regularly.
   *
   * @return whether it counts as full
   */
  public synchronized boolean refusesData(boolean refuses, long nowNanos) {
    dataLimit.refuses(refuses, nowNanos);
    return dataLimit.isFull();
  }

  /** The state that follows from the situation; called regularly. */
  public synchronized MemberState next(Situation now, long nowNanos) {
    MemberState state = now.state();
    Topology topology = now.topology();
    if (now.isDeclaredLost()) {
      return MemberState.LEFT;
    }
    if (now.isDismissed()) {
      long waitNanos = deliversHints ? LAST_HINTS_NANOS : 0;
      return leavingNanos != null && nowNanos - leavingNanos >= waitNanos
          ? MemberState.LEFT
          : state;
    }
    if (topology == null) {
      return state;
    }
    if (isInService(state) && !topology.contains(now.self())) {
      return MemberState.JOINING;
    }

    // a full node misses no writes, so it can be up for the whole of a plan
    boolean yields =
        (dataLimit.yields(now.members(), topology.ring(), nowNanos) && !isChanging(now, topology))
            || isStopping
            || topology.isGone(now.self())
            || now.isStoreStuck()
            || now.mayHaveLostWrites()
            || yieldsForItsDisk(now, topology, nowNanos);
    if ((state == MemberState.JOINING && hasPlace(now, topology))
        || (isInService(state) && yields)) {
      return catchUp(nowNanos, nowNanos);
    }
    if (state == MemberState.CATCHING_UP && hasAllHints(now.members(), topology, nowNanos)) {

      becameUpNanos = nowNanos;
      return MemberState.UP;
    }
    return state;
  }

  /**
   * Whether other replicas should coordinate because this node refuses writes. A new node is the
   * remedy when all disks are full, and its plan needs all nodes up. So meanwhile this node is up
   * for some seconds at a time, as long as it misses no writes.
   */
  @GuardedBy("this")
  private boolean yieldsForItsDisk(Situation now, Topology topology, long nowNanos) {
    return now.refusesWrites()
        && (!isChanging(now, topology)
            || (now.state() == MemberState.UP && nowNanos - becameUpNanos > UP_FOR_PLAN_NANOS));
  }

  /** Whether a plan is in progress, or a new node waits for one. */
  private static boolean isChanging(Situation now, Topology topology) {
    return topology.plan() != null
        || now.members().live().stream()
            .anyMatch(member ->
                member.state() == MemberState.JOINING
                    && topology.ring().hasRoomFor(RingKeeper.ringNode(member)));
  }

  /** Whether the ring has this node, or a plan gives it slots and it has fetched their rows. */
  private static boolean hasPlace(Situation now, Topology topology) {
    Plan plan = topology.plan();
    return topology.ring().contains(now.self())
        || (plan != null
            && plan.phase() == Phase.MOVE
            && plan.other().contains(now.self())
            && now.hasFetchedAll());
  }

  @GuardedBy("this")
  private boolean hasAllHints(MembershipView view, Topology topology, long nowNanos) {
    Ring ring = topology.ring();
    if (ring.nodes().size() > 1 && nowNanos - beganNanos < minNanos) {
      return false;
    }
    for (Member member : view.live()) {
      if (ring.contains(member.id()) && !topology.isGone(member.id())) {
        if (!member.id().equals(view.self().id()) && !delivered.contains(member.id())) {
          return false;
        }
      }
    }
    List<RingNode> nodes =
        ring.nodes().stream().filter(node -> !topology.isGone(node.id())).toList();
    String here =
        ring.node(view.self().id()).map(RingNode::dataCentre).orElse(view.self().dataCentre());
    return areMostLive(view, nodes)
        || (Regions.existIn(ring)
            && areMostLive(
                view, nodes.stream().filter(node -> node.dataCentre().equals(here)).toList()));
  }

  private static boolean areMostLive(MembershipView view, List<RingNode> nodes) {
    return 2 * nodes.stream().filter(node -> view.isLive(node.id())).count() > nodes.size();
  }
}
