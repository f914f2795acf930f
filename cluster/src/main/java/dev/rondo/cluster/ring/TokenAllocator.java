package dev.rondo.cluster.ring;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.upgrade.ClusterVersion;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Creates rings: decides which slots each node owns. Pure and deterministic: equal inputs give
 * equal rings on every node.
 *
 * <p>Every ring has these properties:
 *
 * <ul>
 *   <li>Each node owns its share of slots by weight, rounded, and at least one. So nodes of equal
 *       weight differ by at most one slot.
 *   <li>When a node joins or leaves, only its own slots move, and none between two other nodes
 *       (with unequal weights a few may, because shares are rounded again). The exception is a join
 *       to a ring of at most N nodes in one data centre: each of them holds all data, so their
 *       slots are distributed anew.
 *   <li>Up to N nodes in one data centre get one arc each, which keeps CLUSTER SLOTS short.
 *   <li>After joins no node holds more than 1.05 of its fair share of replicas ({@link
 *       FairShare#replicas}). With equal nodes, and racks of equal weight, the fair share is the
 *       average.
 * </ul>
 *
 * <p>These properties are not guaranteed:
 *
 * <ul>
 *   <li>With racks of unequal weight the fair shares differ: with three racks of 2, 2 and 1 nodes
 *       and N = 3, the single node must hold every slot.
 *   <li>After leaves a node may hold more than 1.05 of its fair share, because only the slots of
 *       the leaving node are distributed. With equal nodes that takes many leaves in a row from
 *       more than a hundred nodes (at most 1.06 in tests). With unequal weights, or if racks become
 *       unequal, all fair shares change at once, and a node may differ by 1.15 with few nodes, and
 *       by more with hundreds. The next joins correct that.
 *   <li>For the same reason more data than the changed node holds may move if racks are unequal: at
 *       most 1.3 of it in tests. Without racks it is at most 1.1, on joins and on leaves.
 *   <li>A ring that shrinks keeps its short arcs: joining them would move data.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class TokenAllocator {
  private final NodeId proposer;

  /**
   * @param proposer the node that makes the rings
   */
  public TokenAllocator(NodeId proposer) {
    this.proposer = proposer;
  }

  /** The first ring of a cluster, with epoch 1. */
  public Ring create(List<RingNode> nodes, int replicas) {
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("a ring has a node");
    }
    List<RingNode> ordered = rackAfterRack(nodes);
    int[] owners =
        allHoldEverything(nodes, replicas) ? oneArcEach(ordered) : manyArcsEach(ordered, replicas);
    ClusterIdentity identity = ClusterIdentity.of(proposer, ClusterVersion.CURRENT);
    return new Ring(1, proposer, identity, replicas, false, ordered, owners);
  }

  /** In several data centres, long arcs would give one node most of the local coordination. */
  private static boolean allHoldEverything(List<RingNode> nodes, int replicas) {
    return nodes.size() <= replicas
        && nodes.stream().map(RingNode::dataCentre).distinct().count() == 1;
  }

  private static int[] oneArcEach(List<RingNode> nodes) {
    int[] shares = FairShare.primaries(nodes, new int[nodes.size()]);
    int[] owners = new int[Slots.COUNT];
    int first = 0;
    for (int node = 0; node < shares.length; node++) {
      Arrays.fill(owners, first, first + shares[node], node);
      first += shares[node];
    }
    return owners;
  }

  /** The owners after the nodes have joined one by one. */
  private static int[] manyArcsEach(List<RingNode> nodes, int replicas) {
    List<RingNode> joined = new ArrayList<>();
    int[] owners = new int[Slots.COUNT];
    int[][] noHolders = new int[Slots.COUNT][0];
    for (RingNode node : nodes) {
      joined.add(node);
      owners = Rebalance.run(joined, replicas, owners, noHolders, seed(joined.size(), node));
    }
    return owners;
  }

  private static List<RingNode> rackAfterRack(List<RingNode> nodes) {
    Map<List<String>, Integer> met = new HashMap<>();
    Map<RingNode, Integer> turns = new HashMap<>();
    List<RingNode> sorted = new ArrayList<>(nodes);
    sorted.sort(Comparator.comparing(RingNode::id));
    for (RingNode node : sorted) {
      turns.put(node, met.merge(List.of(node.dataCentre(), node.rack()), 1, Integer::sum));
    }
    sorted.sort(Comparator.comparing(turns::get));
    return sorted;
  }

  /** The ring with an additional node. */
  public Ring join(Ring ring, RingNode node) {
    if (ring.contains(node.id())) {
      throw new IllegalArgumentException("node is in the ring already: " + node.id());
    }
    List<RingNode> nodes = new ArrayList<>(ring.nodes());
    nodes.add(node);
    if (allHoldEverything(nodes, ring.replicas())) {
      return next(ring, nodes, oneArcEach(nodes), node);
    }
    // Long arcs would make the new node a replica of nearly every slot. While each node holds every
    // slot, they can be cut up without moving data.
    boolean cutsArcs = allHoldEverything(ring.nodes(), ring.replicas());
    return next(
        ring, nodes, cutsArcs ? manyArcsEach(ring.nodes(), ring.replicas()) : owners(ring), node);
  }

  /** The ring without a node. */
  public Ring leave(Ring ring, NodeId id) {
    RingNode node = member(ring, id);
    List<RingNode> nodes = new ArrayList<>(ring.nodes());
    int gone = nodes.indexOf(node);
    nodes.remove(gone);
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("the last node cannot leave");
    }
    int[] owners = owners(ring);
    for (int slot = 0; slot < owners.length; slot++) {
      int owner = owners[slot];
      owners[slot] = owner == gone ? ArcRing.NO_OWNER : owner > gone ? owner - 1 : owner;
    }
    return next(ring, nodes, owners, node);
  }

  /**
   * The ring with another node in the place of one: it gets all its slots. Nothing else moves if
   * weight, rack and data centre are equal. The new node may have the id of the old one; so a node
   * gets another weight or rack.
   */
  public Ring replace(Ring ring, NodeId old, RingNode fresh) {
    if (!old.equals(fresh.id()) && ring.contains(fresh.id())) {
      throw new IllegalArgumentException("node is in the ring already: " + fresh.id());
    }
    List<RingNode> nodes = new ArrayList<>(ring.nodes());
    nodes.set(nodes.indexOf(member(ring, old)), fresh);
    return next(ring, nodes, owners(ring), fresh);
  }

  private static RingNode member(Ring ring, NodeId id) {
    return ring.node(id)
        .orElseThrow(() -> new IllegalArgumentException("node is not in the ring: " + id));
  }

  private Ring next(Ring ring, List<RingNode> nodes, int[] owners, RingNode changed) {
    long epoch = ring.epoch() + 1;
    int[] balanced =
        Rebalance.run(nodes, ring.replicas(), owners, holders(ring, nodes), seed(epoch, changed));
    return new Ring(
        epoch, proposer, ring.identity(), ring.replicas(), ring.keepsTogether(), nodes, balanced);
  }

  private static long seed(long epoch, RingNode changed) {
    return epoch * 31 + changed.id().actor();
  }

  /** For each slot the indexes of its holders in a list of nodes. */
  private static int[][] holders(Ring ring, List<RingNode> nodes) {
    Map<NodeId, Integer> places = new HashMap<>();
    nodes.forEach(node -> places.put(node.id(), places.size()));
    int[][] holders = new int[Slots.COUNT][];
    for (Ring.SlotRange range : ring.ranges()) {
      int[] ofRange =
          range.replicas().stream().filter(places::containsKey).mapToInt(places::get).toArray();
      Arrays.fill(holders, range.first(), range.last() + 1, ofRange);
    }
    return holders;
  }

  private static int[] owners(Ring ring) {
    int[] owners = new int[Slots.COUNT];
    for (int slot = 0; slot < owners.length; slot++) {
      owners[slot] = ring.owner(slot);
    }
    return owners;
  }
}
