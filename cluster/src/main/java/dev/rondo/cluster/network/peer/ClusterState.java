package dev.rondo.cluster.network.peer;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.WriteIntent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of each slot and the state of all nodes, as this node sees them now. Thread-safe;
 * two calls may see different moments.
 *
 * <p>It describes one <i>scope</i>: the whole cluster, or this node's region as if it had no other
 * nodes.
 */
public interface ClusterState {
  /** This node. */
  NodeId self();

  /**
   * Whether this node may coordinate reads and writes. A node that has just started waits a moment
   * for the time of the others: its own clock may be wrong, and hide live keys.
   */
  boolean isReady();

  /**
   * Whether this node's disk may have gone back in time. Its copy counts for nothing then: it holds
   * no lease, coordinates nothing, and no read uses it.
   */
  boolean isRecovering();

  /** Whether all nodes know a feature, so that this node may use it. */
  boolean has(Feature feature);

  /**
   * The name of the cluster's leased writes in vector clocks; positive. It changes only if the ring
   * of a separately bootstrapped cluster replaces this one.
   */
  default int leaseName() {
    return 1;
  }

  /** The actor of all leased writes in vector clocks. */
  default long leasedActor() {
    return region() == 0 ? LeaseActors.ofCluster(leaseName()) : LeaseActors.ofRegion(region());
  }

  /** The number of this scope's region; 0 for the whole cluster. */
  default int region() {
    return 0;
  }

  /** The scope whose leases a level uses. */
  default ClusterState scopeOf(Level level) {
    return this;
  }

  /** Whether the LOCAL levels have another scope than this one. */
  default boolean hasRegions() {
    return scopeOf(Level.Named.LOCAL_QUORUM).region() != region();
  }

  /** Whether requests at a level must see the LOCAL writes of several regions. */
  default boolean spansRegions(Level level) {
    return level.spansRegions() && hasRegions();
  }

  /**
   * Whether some regions of this scope are catching up with each other. A comparison of their
   * copies would only find the backlog, and take bandwidth from it.
   */
  default boolean hasLaggingRegions() {
    return false;
  }

  /** The level of a majority of this scope. */
  default Level majority() {
    return region() == 0 ? Level.Named.QUORUM : Level.Named.LOCAL_QUORUM;
  }

  /** Whether this scope waits for the transactions of a {@link #region}, and ends them. */
  boolean decides(int region);

  /** The write intent of a row that this scope {@link #decides}; null for none. */
  default @Nullable WriteIntent intentOf(RowVersion version) {
    return version.intent() == null ? null : version.intent(this::decides);
  }

  /** Whether this region has restarted, and serves no client until it has the others' writes. */
  default boolean awaitsOtherRegions() {
    return false;
  }

  /**
   * Whether this cluster was bootstrapped without a majority of its seeds, so that another cluster
   * may have its keys.
   */
  boolean isProvisional();

  /** The members, live or not, that still have rows from outside the cluster to hand over. */
  default List<NodeId> donors() {
    return List.of();
  }

  /**
   * The node that holds the leases where every node has every key: {@code cluster/SHARES.md}. Null
   * in other scopes, whose leases follow the ring.
   */
  default @Nullable NodeId leader() {
    return null;
  }

  /** Whether the {@link #leader} requests all leases, because no other node wants any. */
  default boolean areLeasesGathered() {
    return false;
  }

  /** Makes this node, the {@link #leader}, request all leases for a while. */
  default void gatherLeases() {}

  /** Whether a plan gives any slot other replicas. */
  default boolean isMoving() {
    return isSwitching();
  }

  /** The epoch of the ring in use. */
  long epoch();

  /**
   * The replicas of a slot, the primary first; as many as the replication factor, or fewer if there
   * are fewer nodes.
   */
  List<NodeId> replicas(int slot);

  /**
   * The replicas of a slot that a level concerns, in their order: those in this node's data centre
   * for LOCAL_ONE and LOCAL_QUORUM, otherwise all. A write at this level is coordinated by one of
   * them.
   */
  default List<NodeId> replicasOfLevel(Level level, List<NodeId> replicas) {
    if (!level.isLocal()) {
      return replicas;
    }
    String here = dataCentreOf(self());
    List<NodeId> local = new ArrayList<>();
    for (NodeId node : replicas) {
      if (dataCentreOf(node).equals(here)) {
        local.add(node);
      }
    }
    return local;
  }

  /** The nodes that must receive writes of a slot. */
  Placement placement(int slot);

  /** Whether {@link #isSwitching(int)} is true for any slot. */
  boolean isSwitching();

  /** Whether writes of a slot have to wait because it moves and the plan is in the phase SWITCH. */
  boolean isSwitching(int slot);

  /**
   * Whether this node received a slot so recently that writes of the previous coordinator may still
   * be in flight to it.
   */
  boolean isNewReplica(int slot);

  /** Whether this node is deleting old rows of a slot that it is about to receive again. */
  boolean isBeingCleared(int slot);

  /** All other nodes, in the order in which they are fallback nodes of the slot. */
  Iterable<NodeId> fallbacks(int slot);

  /**
   * The other live members. All of them serve clients, including those that are not in the ring. By
   * default only the nodes of the ring are known.
   */
  default List<NodeId> liveOthers() {
    List<NodeId> nodes = new ArrayList<>(replicas(0));
    fallbacks(0).forEach(nodes::add);
    return live(nodes.stream().distinct().filter(node -> !node.equals(self())).toList());
  }

  /** Whether a node is live; always true for this node. */
  boolean isLive(NodeId node);

  /** Whether a node that is not live was live a moment ago, and may soon return. */
  boolean wasLiveRecently(NodeId node);

  /** Whether a node has all writes that it missed, so that it may coordinate. */
  boolean isCaughtUp(NodeId node);

  /** Whether a node's lease share includes a slot, and it does not leave that to the leader. */
  boolean accepts(NodeId node, int slot);

  /** Whether a node is catching up, warming up, slow or stopping, so that others answer sooner. */
  boolean isLagging(NodeId node);

  /**
   * Whether work is queueing up in a node. It should then get no extra work, and background work
   * yields.
   */
  boolean isCongested(NodeId node);

  /** The address at which a node listens for other nodes; null when it is no longer known. */
  @Nullable NodeAddress addressOf(NodeId node);

  /** The data centre of a node; empty when none is set. */
  String dataCentreOf(NodeId node);

  /**
   * Whether the sender of a request was unreachable during a SWITCH and still uses the old ring:
   * its reads are refused until it has the new one.
   *
   * @param epoch the epoch of the sender's ring
   */
  boolean missedEpochJump(long epoch);

  /**
   * Whether writes to a slot are refused because their sender, whose ring has {@code epoch}, has
   * missed an epoch jump; see {@link #missedEpochJump}.
   */
  boolean refusesWrites(long epoch, int slot);

  /**
   * Whether this node has no copy of a slot in its ring, which is as new as a sender's or newer.
   */
  default boolean isNoReplica(long senderEpoch, int slot) {
    return senderEpoch <= epoch() && !placement(slot).contains(self());
  }

  /** Returns the live nodes among {@code nodes}, in a new list that the caller may change. */
  default List<NodeId> live(List<NodeId> nodes) {
    List<NodeId> live = new ArrayList<>();
    for (NodeId node : nodes) {
      if (isLive(node)) {
        live.add(node);
      }
    }
    return live;
  }

  /** Whether a majority of {@code nodes} is live. */
  default boolean hasMajority(List<NodeId> nodes) {
    return 2 * live(nodes).size() > nodes.size();
  }

  /**
   * The live replicas of a slot in the order in which to read from them: this node, the others of
   * its data centre, then the rest; replicas that are catching up come last, and this node is left
   * out while it recovers. The list belongs to the caller.
   */
  default List<NodeId> readers(List<NodeId> replicas) {
    List<NodeId> readers = live(replicas);
    if (isRecovering()) {
      readers.remove(self());
    }
    if (readers.size() > 1) {
      String here = dataCentreOf(self());
      readers.sort(Comparator.comparingInt(node -> distance(node, here)));
    }
    return readers;
  }

  private int distance(NodeId node, String here) {
    int behind = isCaughtUp(node) ? 0 : 4;
    if (node.equals(self())) {
      return behind;
    }
    int near = isLagging(node) ? 2 : 1;
    return behind + (dataCentreOf(node).equals(here) ? near : 3);
  }

  /** The live replica that answers a read alone at some level; null when there is none. */
  default @Nullable NodeId nearest(int slot, Level level) {
    List<NodeId> readers = readers(replicasOfLevel(level, replicas(slot)));
    return readers.isEmpty() ? null : readers.getFirst();
  }

  /** Whether a level needs a majority of all replicas, so that its writes need the lease. */
  default boolean isLeased(Level level, List<NodeId> replicas) {
    return level.isMajorityOf(replicas.size())
        && replicasOfLevel(level, replicas).size() == replicas.size();
  }

  /** Whether a level needs the leases of its scope. All slots have equally many replicas. */
  default boolean isLeased(Level level) {
    ClusterState scope = scopeOf(level);
    return scope.isLeased(level, scope.replicas(0));
  }

  /**
   * Whether the leaseholder's copy is as good as the answers that a read needs: a majority, but not
   * a single replica, which needs no lease. With several data centres, writes at LOCAL levels have
   * other leases, so levels that take the data centres into account ask the replicas.
   */
  default boolean isAnsweredByLeaseholder(Level level, List<NodeId> replicas) {
    int required = level.required(replicas.size());
    return required > 1
        && required <= replicas.size() / 2 + 1
        && ((!level.isLocal() && !level.spansRegions())
            || replicasOfLevel(Level.Named.LOCAL_QUORUM, replicas).size() == replicas.size());
  }

  /**
   * The node that should answer a read alone: the slot's coordinator, which usually holds the
   * lease. Null when the replicas are to be asked: the level needs them, or the coordinator is in
   * another data centre.
   */
  default @Nullable NodeId readCoordinator(int slot, Level level) {
    if (!isAnsweredByLeaseholder(level, replicas(slot))) {
      return null;
    }
    NodeId coordinator = writeCoordinator(slot, level);
    return coordinator != null && isNear(coordinator) ? coordinator : null;
  }

  /** Whether a node is in this node's data centre. */
  default boolean isNear(NodeId node) {
    return node.equals(self()) || dataCentreOf(node).equals(dataCentreOf(self()));
  }

  /**
   * Whether a multi-key read of one slot runs on the slot's coordinator. It does, unless the read
   * must stay in this data centre while writes need not.
   */
  default boolean readsSnapshots(int slot, Consistency consistency) {
    List<NodeId> replicas = replicas(slot);
    return consistency.write().isLocal()
        || replicasOfLevel(consistency.read(), replicas).size() == replicas.size();
  }

  /**
   * Whether a read that runs on its coordinator uses the read level. It uses the write level
   * instead if reads need only one replica, or have another coordinator than writes.
   */
  default boolean readsAtOwnLevel(Consistency consistency) {
    List<NodeId> all = replicas(0); // all slots have equally many replicas per data centre
    int readers = replicasOfLevel(consistency.read(), all).size();
    return consistency.read().required(readers) > 1
        && readers == replicasOfLevel(consistency.write(), all).size();
  }

  /** The coordinator of a slot's writes in this scope. */
  default @Nullable NodeId writeCoordinator(int slot) {
    return writeCoordinator(slot, majority());
  }

  /**
   * The coordinator of a slot's writes at some level: the {@link #preferred} one of the replicas
   * that the level {@linkplain #replicasOfLevel concerns}.
   */
  default @Nullable NodeId writeCoordinator(int slot, Level level) {
    return preferred(slot, replicasOfLevel(level, replicas(slot)));
  }

  /** Whether this node coordinates a slot, and enough replicas are live to grant it the lease. */
  default boolean leads(int slot) {
    return self().equals(writeCoordinator(slot)) && hasMajority(replicas(slot));
  }

  /**
   * The replica that should coordinate a slot: the first one that is live, is caught up and accepts
   * the slot. If there is none, it is the first that is live and caught up, and then the first live
   * one. So lease shares never leave a slot without a coordinator.
   */
  default @Nullable NodeId preferred(int slot, List<NodeId> replicas) {
    NodeId firstLive = null;
    NodeId firstCaughtUp = null;
    for (NodeId node : replicas) {
      if (!isLive(node)) {
        continue;
      }
      firstLive = firstLive == null ? node : firstLive;
      if (isCaughtUp(node)) {
        if (accepts(node, slot)) {
          return node;
        }
        firstCaughtUp = firstCaughtUp == null ? node : firstCaughtUp;
      }
    }
    return firstCaughtUp != null ? firstCaughtUp : firstLive;
  }
}
