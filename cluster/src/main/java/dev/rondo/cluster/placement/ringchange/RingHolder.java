package dev.rondo.cluster.placement.ringchange;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.membership.gossip.SharedState;
import dev.rondo.cluster.network.transport.LeaseMessages;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RecoveryMessages;
import dev.rondo.cluster.network.transport.RegionMessages;
import dev.rondo.cluster.network.transport.RingMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.ring.ClusterIdentity;
import dev.rondo.cluster.ring.Donors;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.ring.TopologyCodec;
import dev.rondo.cluster.upgrade.ClusterVersion;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest ring that this node has received, and the {@link Donors} of its cluster. Gossip
 * spreads both. Thread-safe; {@link #ring} takes no lock. A change waits for the disk, so event
 * loops leave it to the {@link #fileThread}.
 *
 * <p>A node that was declared lost while it was unreachable finds a ring without it. Its rows are
 * old, and may have been deleted since, so it takes no part any more. It keeps its old ring on
 * disk, and so recognizes this after every restart.
 */
public final class RingHolder implements SharedState {
  private static final Logger LOG = LoggerFactory.getLogger(RingHolder.class);
  private static final Value NONE = new Value(0, 0, new byte[0]);

  private final NodeId self;
  private final StateFile store;
  private final Executor fileThread;
  private final List<BiConsumer<@Nullable Topology, Topology>> listeners =
      new CopyOnWriteArrayList<>();
  private volatile Runnable beforeSubstituting = () -> {};

  @GuardedBy("this")
  private Runnable upgradeFormat = () -> {};

  private final List<BiConsumer<@Nullable Topology, Topology>> entering =
      new CopyOnWriteArrayList<>();
  private volatile Entry entry = (own, other, _) -> own == null || other.supersedes(own);
  private volatile Function<Ring, List<NodeId>> followers = _ -> List.of();
  private volatile @Nullable Topology topology;
  private volatile Donors donors = Donors.NONE;
  private volatile Value value = NONE;
  private volatile boolean declaredLost;
  private volatile boolean dismissed;

  /** Decides whether this node takes the ring of a cluster that it is not in. */
  interface Entry {
    boolean allows(@Nullable Ring own, Ring other, Donors ofOther);
  }

  public RingHolder(NodeId self, StateFile store, Executor fileThread) {
    this.self = self;
    this.fileThread = fileThread;
    this.store = store;
    byte[] saved = store.load();
    if (saved != null) {
      topology = TopologyCodec.decode(saved);
      donors = TopologyCodec.decodeDonors(saved);
      value = valueOf(topology, donors);
      if (topology.identity().version() < ClusterVersion.PREVIOUS) {
        LOG.warn(
            "this cluster is older than the previous release, 0.4.0, so it cannot take a rolling upgrade. Stop all its nodes, and start them with this version");
      }
    }
  }

  /** The ring in use with its plan; null before this node has one. */
  public @Nullable Topology topology() {
    return topology;
  }

  /** The donors that are stored with the ring. */
  public Donors donors() {
    return donors;
  }

  /** Whether the others removed this node as lost, so that its rows are old. */
  public boolean isDeclaredLost() {
    return declaredLost;
  }

  /**
   * Whether a plan has removed this node. A caller that sees a topology without this node sees this
   * as well.
   */
  public boolean isDismissed() {
    return dismissed;
  }

  /** The ring in use; null before this node has one. */
  public @Nullable Ring ring() {
    Topology current = topology;
    return current == null ? null : current.ring();
  }

  /** The {@link ClusterVersion}; that of the previous release before this node has a ring. */
  @Override
  public int clusterVersion() {
    Topology current = topology;
    return current == null ? ClusterVersion.PREVIOUS : current.identity().version();
  }

  /**
   * Adds a listener for new topologies. It receives each with the previous one (null for the
   * first), one at a time and with a lock held: it must not block.
   */
  public void addListener(BiConsumer<@Nullable Topology, Topology> listener) {
    listeners.add(listener);
  }

  /**
   * Adds a listener for the first topology and for that of another cluster. It is called as the
   * others are, but before the topology is saved.
   */
  public void beforeAnotherCluster(BiConsumer<@Nullable Topology, Topology> listener) {
    entering.add(listener);
  }

  /** Sets what runs before this node takes the place of a lost one, whose rows it lacks. */
  public void beforeSubstituting(Runnable task) {
    beforeSubstituting = task;
  }

  /** Sets the condition for the first ring, and for that of another cluster. */
  void enterOnlyIf(Entry condition) {
    entry = condition;
  }

  /** Sets which nodes of its former ring this node records as donors in another cluster. */
  void followedBy(Function<Ring, List<NodeId>> nodes) {
    followers = nodes;
  }

  /**
   * Sets what raises the on-disk format. It has returned before any caller sees {@link
   * ClusterVersion#CURRENT}, and may run repeatedly.
   */
  public synchronized void upgradesFormatWith(Runnable upgrade) {
    upgradeFormat = upgrade;
    upgradeFormatFor(clusterVersion());
  }

  @GuardedBy("this")
  private void upgradeFormatFor(int clusterVersion) {
    if (clusterVersion >= ClusterVersion.CURRENT) {
      upgradeFormat.run();
    }
  }

  @Override
  public Value current() {
    return value;
  }

  @Override
  public Executor fileThread() {
    return fileThread;
  }

  @Override
  public void offer(Value offered) {
    if (offered.epoch() == 0) {
      return;
    }
    offer(offered.bytes());
  }

  /**
   * The topology of another node, as {@link TopologyCodec} writes it; ignored unless it is newer.
   */
  void offer(byte[] bytes) {
    if (Arrays.equals(bytes, value.bytes())) {
      return; // during a plan it arrives all the time, and decoding it is expensive
    }
    Topology decoded;
    Donors offered;
    try {
      decoded = TopologyCodec.decode(bytes);
      offered = TopologyCodec.decodeDonors(bytes);
    } catch (IllegalArgumentException e) {
      LOG.warn("refused a ring that cannot be decoded: {}", e.getMessage());
      return;
    }
    adopt(decoded, offered);
  }

  /** Uses a ring that this node made. */
  public void propose(Ring made) {
    propose(Topology.of(made));
  }

  /** Uses a topology that this node made. */
  public void propose(Topology made) {
    adopt(made, Donors.NONE);
  }

  /** Merges donors into the stored ones. */
  synchronized void record(Donors more) {
    Topology current = topology;
    if (current != null && !donors.merged(more).equals(donors)) {
      keep(current, donors.merged(more));
    }
  }

  private synchronized void adopt(Topology newer, Donors offered) {
    Topology before = topology;
    boolean isSameCluster = before != null && newer.identity().isSameCluster(before.identity());
    if (before != null && isSameCluster) {
      if (!newer.supersedes(before)) {
        record(offered);
        return;
      }
      // the newer ring's proposer may not have received the latest change of the identity
      ClusterIdentity merged = newer.identity().merged(before.identity());
      if (!merged.equals(newer.identity())) {
        adopt(newer.with(merged, self), offered);
        return;
      }
    } else if (declaredLost || !entry.allows(ring(), newer.ring(), offered)) {
      return;
    } else {
      if (before != null) {
        LOG.warn(
            "the ring of cluster {} replaces that of cluster {}",
            newer.identity().founder(),
            before.identity().founder());
      }
      entering.forEach(listener -> listener.accept(before, newer));
    }
    if (before != null && newer.hasLost(self, before)) {
      declareLost(newer);
    }
    if (newer.identity().isSubstitute(self)
        && (before == null || !before.identity().isSubstitute(self))) {
      beforeSubstituting.run();
    }
    Donors own =
        before == null || isSameCluster
            ? donors
            : donors.carriedTo(newer, offered).merged(Donors.of(followers.apply(before.ring())));
    keep(newer, own.merged(offered));
    if (before != null && before.contains(self) && !newer.contains(self) && newer.follows(before)) {
      dismissed = true;
    }
    topology = newer;
    LOG.info("ring {}", newer);
    if (before != null
        && before.identity().version() < ClusterVersion.CURRENT
        && clusterVersion() == ClusterVersion.CURRENT) {
      LOG.info("the upgrade is complete: the cluster has version {}", clusterVersion());
    }
    listeners.forEach(listener -> listener.accept(before, newer));
  }

  /** Saves a topology and its donors, and hands them to gossip. */
  @GuardedBy("this")
  private void keep(Topology kept, Donors keptDonors) {
    if (keptDonors.isForgotten(self)) {
      declareLost(kept);
    }
    Value encoded = valueOf(kept, keptDonors);
    if (!declaredLost && !kept.isGone(self)) {
      store.save(encoded.bytes());
      upgradeFormatFor(kept.identity().version());
    }
    donors = keptDonors;
    value = encoded;
  }

  private void declareLost(Topology without) {
    if (!declaredLost) {
      declaredLost = true;
      LOG.error(
          "this node was declared lost, and ring {} does not include it. Its data stays on its"
              + " disk and is not sent to other nodes, because keys may have been deleted since."
              + " Stop it; if it may have data that no other node has, run 'rondo restore"
              + " --data-dir'; then start it with an empty data directory",
          without.epoch());
    }
  }

  /**
   * Gossip exchanges values of one epoch until their tie breaks, and so their donors, are equal.
   */
  private static Value valueOf(Topology topology, Donors donors) {
    return new Value(
        topology.epoch(),
        topology.ring().proposer().actor() + donors.digest(),
        TopologyCodec.encode(topology, donors));
  }

  /** All nodes that may coordinate writes. */
  public List<NodeId> members() {
    Topology topology = topology();
    if (topology == null) {
      return List.of();
    }
    return Stream.concat(topology.ring().nodes().stream(), topology.target().nodes().stream())
        .map(RingNode::id)
        .distinct()
        .toList();
  }

  /** The {@link #members} without the lost nodes that a plan removes. */
  public List<NodeId> survivors() {
    Topology current = topology;
    return members().stream().filter(node -> current == null || !current.isGone(node)).toList();
  }

  /**
   * Whether a request comes from a lost node that still acts as a coordinator. It may not know the
   * plan, so its writes would miss the new replicas.
   */
  public boolean isFenced(NodeId from, Message.Request request) {
    Topology current = topology;
    if (current == null) {
      return false;
    }
    if (request instanceof RegionMessages.Envelope outer) {
      return isFenced(from, outer.request());
    }
    if (request instanceof LeaseMessages.ForLeases) {
      return current.isGone(from) || !current.contains(from);
    }
    if (request instanceof RecoveryMessages.Recover) {
      return !current.contains(from); // this node may still count the one that it replaces
    }
    if (request instanceof RingMessages.TopologyUpdate) {
      return donors.isForgotten(from); // the reply would let it begin a handover
    }
    return (current.isGone(from)
            || current.identity().hasReplaced(from)
            || donors.isForgotten(from))
        && (request instanceof WriteMessages.Batch || request instanceof WriteMessages.Write);
  }
}
