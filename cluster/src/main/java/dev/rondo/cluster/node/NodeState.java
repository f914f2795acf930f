package dev.rondo.cluster.node;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.membership.gossip.Leadership;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.membership.gossip.UnreachableNodes;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.LeasedState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.placement.ringchange.NewSlots;
import dev.rondo.cluster.placement.ringchange.RingHolder;
import dev.rondo.cluster.placement.share.ClaimKeeper;
import dev.rondo.cluster.placement.share.Delay;
import dev.rondo.cluster.placement.share.DelayProbe;
import dev.rondo.cluster.region.RegionState;
import dev.rondo.cluster.region.Regions;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Plan.Phase;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.storage.key.Slots;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Combines membership and ring for the coordinator. */
final class NodeState extends LeasedState {
  private final NodeId self;
  private final RingHolder rings;
  private final Membership membership;
  private final NewSlots newSlots;
  private final UnreachableNodes absences;
  private final DelayProbe delays;
  private volatile IntPredicate beingCleared = _ -> false;
  private final RegionState region =
      new RegionState(this, this::regions, this::isUp, this::leadershipAround);
  private final ClaimKeeper claims;
  private volatile @Nullable KnownLeadership known;

  /**
   * @param ofOthers those of other regions, by their names
   */
  private record KnownLeadership(
      @Nullable Ring ring, Leadership own, Map<String, Leadership> ofOthers) {}

  private volatile Regions regions = Regions.NONE;
  private volatile Predicate<NodeId> recoversGlobally = _ -> false;
  private volatile BooleanSupplier hasLaggingRegions = () -> false;
  private volatile BooleanSupplier ready = () -> true;

  NodeState(
      NodeId self,
      RingHolder rings,
      Membership membership,
      NewSlots newSlots,
      UnreachableNodes absences,
      DelayProbe delays,
      Timers timers) {
    this.delays = delays;
    this.claims = new ClaimKeeper(membership, this::leadership, timers);
    this.self = self;
    this.rings = rings;
    this.membership = membership;
    this.newSlots = newSlots;
    this.absences = absences;
  }

  ClaimKeeper claims() {
    return claims;
  }

  RegionState ofRegion() {
    return region;
  }

  @SuppressWarnings("ReferenceEquality") // a ring is replaced only when it changes
  Regions regions() {
    Regions last = regions;
    Ring ring = rings.ring();
    if (last.ring() != ring) {
      last = Regions.of(ring, dataCentreOf(self));
      regions = last;
    }
    return last;
  }

  @Override
  public ClusterState scopeOf(Level level) {
    return level.isLocal() && regions().exist() ? region : this;
  }

  /** The cluster's scope also decides the transactions of a region that has no leases any more. */
  @Override
  public boolean decides(int number) {
    return number == 0 || regions().find(each -> each.number() == number) == null;
  }

  /** Sets the test for members that are up, but whose copies count only in their regions. */
  void recoversGlobally(Predicate<NodeId> condition) {
    recoversGlobally = condition;
  }

  void hasLaggingRegions(BooleanSupplier condition) {
    hasLaggingRegions = condition;
  }

  @Override
  public boolean hasLaggingRegions() {
    return hasLaggingRegions.getAsBoolean();
  }

  NewSlots newSlots() {
    return newSlots;
  }

  /** Sets the test for slots that are being cleared. */
  void beingCleared(IntPredicate isBeingCleared) {
    this.beingCleared = isBeingCleared;
  }

  /** Sets the test for whether commands may use this node's time. */
  void isReady(BooleanSupplier isReady) {
    this.ready = isReady;
  }

  @Override
  public boolean isReady() {
    return ready.getAsBoolean();
  }

  @Override
  public boolean has(Feature feature) {
    return feature.isIn(rings.clusterVersion());
  }

  @Override
  public int leaseName() {
    Ring ring = rings.ring();
    return ring == null ? super.leaseName() : ring.identity().leaseName();
  }

  @Override
  public boolean isProvisional() {
    Ring ring = rings.ring();
    return ring != null && ring.identity().isProvisional();
  }

  @Override
  public List<NodeId> donors() {
    return rings.donors().and(membership.view().donors());
  }

  @Override
  public NodeId self() {
    return self;
  }

  @Override
  public long epoch() {
    Ring ring = rings.ring();
    return ring == null ? 0 : ring.epoch();
  }

  @Override
  public @Nullable NodeId leader() {
    if (hasOnePreference()) {
      return preferred(0, replicas(0));
    }
    return regions().exist() ? null : leadership().leader();
  }

  @Override
  public boolean areLeasesGathered() {
    return hasOnePreference() || (!regions().exist() && leadership().isGathered());
  }

  @Override
  public void gatherLeases() {
    claims.gather();
  }

  /** See {@link Ring#keepsTogether}. */
  private boolean hasOnePreference() {
    Ring ring = rings.ring();
    return ring != null && ring.keepsTogether();
  }

  /** The leadership of this node's region, or of a cluster without regions. */
  private Leadership leadership() {
    return knownLeadership().own();
  }

  /**
   * The leadership of a node's region. Writes of other regions must find their leaseholder there.
   */
  private Leadership leadershipAround(NodeId node) {
    KnownLeadership last = knownLeadership();
    return last.own().nodes().contains(node) || node.equals(self)
        ? last.own()
        : last.ofOthers()
            .computeIfAbsent(
                dataCentreOf(node),
                name -> Leadership.of(last.own().view(), nodesWithEveryKey(last.ring(), name)));
  }

  @SuppressWarnings("ReferenceEquality") // rings and views are replaced only when they change
  private KnownLeadership knownLeadership() {
    Ring ring = rings.ring();
    MembershipView view = membership.view();
    KnownLeadership last = known;
    if (last == null || last.ring() != ring || last.own().view() != view) {
      Leadership own = Leadership.of(view, nodesWithEveryKey(ring, dataCentreOf(self)));
      last = new KnownLeadership(ring, own, new ConcurrentHashMap<>());
      known = last;
    }
    return last;
  }

  private List<NodeId> nodesWithEveryKey(@Nullable Ring ring, String region) {
    if (ring == null || ring.keepsTogether() || !Feature.LEADERS.isIn(ring.identity().version())) {
      return List.of();
    }
    List<NodeId> nodes =
        ring.nodes().stream()
            .filter(node -> !Regions.existIn(ring) || node.dataCentre().equals(region))
            .map(RingNode::id)
            .toList();
    return nodes.size() <= ring.replicas() ? nodes : List.of();
  }

  @Override
  public boolean isMoving() {
    Topology topology = rings.topology();
    return topology != null && topology.plan() != null;
  }

  @Override
  public List<NodeId> replicas(int slot) {
    Ring ring = rings.ring();
    return ring == null ? List.of() : ring.preferenceList(slot);
  }

  @Override
  public Placement placement(int slot) {
    Topology topology = rings.topology();
    if (topology == null) {
      return Placement.of(List.of());
    }
    List<NodeId> replicas = topology.ring().preferenceList(slot);
    Plan plan = topology.plan();
    return plan == null || !topology.isMoving(slot)
        ? Placement.of(replicas)
        : new Placement(replicas, plan.other().preferenceList(slot), plan.phase() == Phase.PREPARE);
  }

  @Override
  public boolean isSwitching() {
    Topology topology = rings.topology();
    return topology != null && topology.isSwitching();
  }

  @Override
  public boolean isSwitching(int slot) {
    Topology topology = rings.topology();
    return topology != null && topology.isSwitching(slot);
  }

  @Override
  public boolean missedEpochJump(long epoch) {
    Topology topology = rings.topology();
    return topology != null && topology.missedEpochJump(epoch);
  }

  @Override
  public boolean refusesWrites(long epoch, int slot) {
    Topology topology = rings.topology();
    return topology != null && topology.refusesWrites(epoch, slot);
  }

  @Override
  public boolean isNewReplica(int slot) {
    return newSlots.contains(slot);
  }

  @Override
  public boolean isBeingCleared(int slot) {
    return beingCleared.test(slot);
  }

  /** The walk begins with the replicas themselves, which are skipped. */
  @Override
  public Iterable<NodeId> fallbacks(int slot) {
    Ring ring = rings.ring();
    if (ring == null) {
      return List.of();
    }
    int replicas = ring.preferenceList(slot).size();
    return () -> {
      Iterator<NodeId> walk = ring.walk(slot);
      for (int i = 0; i < replicas && walk.hasNext(); i++) {
        walk.next();
      }
      return walk;
    };
  }

  @Override
  public List<NodeId> liveOthers() {
    return membership.view().liveOthers();
  }

  @Override
  public boolean isLive(NodeId node) {
    return node.equals(self) || membership.view().isLive(node);
  }

  @Override
  public boolean wasLiveRecently(NodeId node) {
    return absences.wasLiveRecently(node);
  }

  @Override
  public boolean isCaughtUp(NodeId node) {
    return isUp(node) && !recoversGlobally.test(node);
  }

  private boolean isUp(NodeId node) {
    Member member = membership.view().member(node);
    return member != null && member.state() == MemberState.UP;
  }

  @Override
  public boolean accepts(NodeId node, int slot) {
    if (!regions().exist()) {
      // slots that are kept together move with the last one
      return leadership().accepts(node, hasOnePreference() ? Slots.COUNT - 1 : slot);
    }
    Member member = membership.view().member(node);
    return member != null && member.share().contains(slot);
  }

  @Override
  public boolean isLagging(NodeId node) {
    Member member = membership.view().member(node);
    return member == null || !member.isInFullService();
  }

  @Override
  public boolean isCongested(NodeId node) {
    if (node.equals(self)) {
      return delays.delay().latestMillis() >= Delay.CONGESTED_MILLIS;
    }
    Member member = membership.view().member(node);
    return member != null && member.delayMillis() >= Delay.CONGESTED_MILLIS;
  }

  @Override
  public @Nullable NodeAddress addressOf(NodeId node) {
    Member member = membership.view().member(node);
    return member == null || member.hasLeft() ? null : member.busAddress();
  }

  /** The ring has nodes that gossip has not named since this node's start. */
  @Override
  public String dataCentreOf(NodeId node) {
    Ring ring = rings.ring();
    Optional<RingNode> placed = ring == null ? Optional.empty() : ring.node(node);
    if (placed.isPresent()) {
      return placed.get().dataCentre();
    }
    Member member = membership.view().member(node);
    return member == null ? "" : member.dataCentre();
  }
}
