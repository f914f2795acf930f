package dev.rondo.cluster.region;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Leadership;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.LeasedState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.upgrade.Feature;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** This node's region as a scope: a cluster whose only replicas are those of the region. */
public final class RegionState extends LeasedState {
  private final ClusterState cluster;
  private final Supplier<Regions> regions;
  private final Predicate<NodeId> isUp;
  private final Function<NodeId, Leadership> leadership;
  private volatile BooleanSupplier isServing = () -> true;

  /**
   * @param isUp whether a member may coordinate in its region
   * @param leadership that of a node's region
   */
  public RegionState(
      ClusterState cluster,
      Supplier<Regions> regions,
      Predicate<NodeId> isUp,
      Function<NodeId, Leadership> leadership) {
    this.leadership = leadership;
    this.cluster = cluster;
    this.regions = regions;
    this.isUp = isUp;
  }

  public Regions regions() {
    return regions.get();
  }

  /** Sets the test for whether this region has caught up since it started. */
  public void isServing(BooleanSupplier condition) {
    isServing = condition;
  }

  @Override
  public boolean awaitsOtherRegions() {
    return !isServing.getAsBoolean();
  }

  /** A region without replicas writes nothing, so any number does for it. */
  @Override
  public int region() {
    Region own = regions().own();
    return own == null ? 1 : own.number();
  }

  @Override
  public boolean decides(int region) {
    return region == region();
  }

  @Override
  public List<NodeId> replicas(int slot) {
    return regions().replicas(slot);
  }

  @Override
  public List<NodeId> replicasOfLevel(Level level, List<NodeId> replicas) {
    return replicas;
  }

  /**
   * A region that is not in the ring yet has no leaseholder to import writes, so its nodes get
   * copies.
   */
  @Override
  public Placement placement(int slot) {
    Placement whole = cluster.placement(slot);
    List<NodeId> replicas = replicas(slot);
    if (whole.others().isEmpty()) {
      return Placement.of(replicas);
    }
    List<NodeId> others =
        whole.others().stream()
            .filter(node ->
                isNear(node)
                    || regions().find(region -> region.name().equals(dataCentreOf(node))) == null)
            .toList();
    return others.equals(replicas)
        ? Placement.of(replicas)
        : new Placement(replicas, others, whole.othersTakeHints());
  }

  /**
   * A move in another region stops no write here, unless the old ring had no regions, and so other
   * leases.
   */
  @Override
  public boolean isSwitching(int slot) {
    if (!cluster.isSwitching(slot)) {
      return false;
    }
    List<NodeId> old = cluster.placement(slot).others();
    List<NodeId> near = old.stream().filter(this::isNear).toList();
    return near.size() == old.size() || !near.equals(replicas(slot));
  }

  @Override
  public Iterable<NodeId> fallbacks(int slot) {
    return StreamSupport.stream(cluster.fallbacks(slot).spliterator(), false)
        .filter(this::isNear)
        .toList();
  }

  @Override
  public boolean isCaughtUp(NodeId node) {
    return isUp.test(node);
  }

  @Override
  public @Nullable NodeId leader() {
    return leadership.apply(self()).leader();
  }

  @Override
  public boolean areLeasesGathered() {
    return leadership.apply(self()).isGathered();
  }

  @Override
  public boolean accepts(NodeId node, int slot) {
    return leadership.apply(node).accepts(node, slot);
  }

  // As in the whole cluster.

  @Override
  public NodeId self() {
    return cluster.self();
  }

  @Override
  public boolean isReady() {
    return cluster.isReady();
  }

  @Override
  public boolean has(Feature feature) {
    return cluster.has(feature);
  }

  @Override
  public boolean isProvisional() {
    return cluster.isProvisional();
  }

  @Override
  public long epoch() {
    return cluster.epoch();
  }

  @Override
  public boolean isSwitching() {
    return cluster.isSwitching();
  }

  @Override
  public boolean isNewReplica(int slot) {
    return cluster.isNewReplica(slot);
  }

  @Override
  public boolean isBeingCleared(int slot) {
    return cluster.isBeingCleared(slot);
  }

  @Override
  public boolean isLive(NodeId node) {
    return cluster.isLive(node);
  }

  @Override
  public boolean wasLiveRecently(NodeId node) {
    return cluster.wasLiveRecently(node);
  }

  @Override
  public boolean isLagging(NodeId node) {
    return cluster.isLagging(node);
  }

  @Override
  public boolean isCongested(NodeId node) {
    return cluster.isCongested(node);
  }

  @Override
  public @Nullable NodeAddress addressOf(NodeId node) {
    return cluster.addressOf(node);
  }

  @Override
  public String dataCentreOf(NodeId node) {
    return cluster.dataCentreOf(node);
  }

  @Override
  public boolean missedEpochJump(long epoch) {
    return cluster.missedEpochJump(epoch);
  }

  @Override
  public boolean refusesWrites(long epoch, int slot) {
    return cluster.refusesWrites(epoch, slot);
  }
}
