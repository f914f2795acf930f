package dev.rondo.cluster.ring;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which node owns which of the {@link Slots#COUNT} slots, and the replicas that follow from that. A
 * sequence of slots with one owner is an arc; its first slot is a token of the owner.
 *
 * <p>The preference list of a slot is found by walking clockwise, towards higher slots, over the
 * tokens: the owner first, then the next different nodes, spread over racks, N in each data centre
 * (Dynamo paper, section 4.3). All lists are computed when the ring is created, and equal ones are
 * shared, so a look-up reads one array element.
 *
 * <p>Immutable.
 */
public final class Ring {
  /** The most nodes a ring can have. */
  public static final int MAX_NODES = 1_000;

  /** The largest replication factor. */
  public static final int MAX_REPLICAS = 32;

  /** The longest preference list: N times the number of data centres. */
  public static final int MAX_PREFERENCE = 128;

  private static final Comparator<Ring> BY_EPOCH =
      Comparator.comparingLong(Ring::epoch).thenComparing(Ring::proposer);

  private static final Comparator<Ring> BY_CLUSTER =
      Comparator.comparing((Ring ring) -> !ring.identity.isProvisional())
          // the clock of one empty node must not decide against a whole cluster
          .thenComparing(Ring::isFullyReplicated)
          .thenComparingLong(ring -> -ring.identity.bootstrapMillis())
          .thenComparingInt(ring -> ring.nodes.size())
          .thenComparing(ring -> ring.identity.founder());

  private final long epoch;
  private final NodeId proposer;
  private final ClusterIdentity identity;
  private final int replicas;
  private final boolean keepsTogether;
  private final List<RingNode> nodes;
  private final short[] owners;
  private final List<NodeId>[] preferences;

  /** Found on first use. */
  private volatile @Nullable List<SlotRange> ranges;

  /**
   * @param epoch not negative
   * @param proposer the node that made this ring
   * @param identity of its cluster
   * @param replicas N
   * @param keepsTogether see {@link #keepsTogether()}
   * @param nodes in any order, each once
   * @param owners the index in {@code nodes} of each slot's owner; each node owns a slot
   */
  Ring(
      long epoch,
      NodeId proposer,
      ClusterIdentity identity,
      int replicas,
      boolean keepsTogether,
      List<RingNode> nodes,
      int[] owners) {
    require(epoch >= 0, "an epoch is not negative");
    require(replicas >= 1 && replicas <= MAX_REPLICAS, "replicas are not 1 to " + MAX_REPLICAS);
    require(!nodes.isEmpty() && nodes.size() <= MAX_NODES, "nodes are not 1 to " + MAX_NODES);
    require(owners.length == Slots.COUNT, "a ring has " + Slots.COUNT + " slots");
    this.epoch = epoch;
    this.proposer = proposer;
    this.identity = identity;
    this.replicas = replicas;
    this.keepsTogether = keepsTogether;
    this.nodes = nodes.stream().sorted(Comparator.comparing(RingNode::id)).toList();
    this.owners = renumber(nodes, owners, this.nodes);
    this.preferences =
        keepsTogether ? onePreference() : preferences(new ReplicaWalk(this.nodes, replicas));
  }

  /** The slots of {@code ring} with another epoch or identity. */
  private Ring(Ring ring, long epoch, NodeId proposer, ClusterIdentity identity) {
    require(epoch >= 0, "an epoch is not negative");

    this.epoch = epoch;
    this.proposer = proposer;
    this.identity = identity;
    this.replicas = ring.replicas;
    this.keepsTogether = ring.keepsTogether;
    this.nodes = ring.nodes;
    this.owners = ring.owners;
    this.preferences = ring.preferences;
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  private static short[] renumber(List<RingNode> given, int[] owners, List<RingNode> sorted) {
    Map<NodeId, Integer> places = new HashMap<>();
    for (int i = 0; i < sorted.size(); i++) {
      Integer before = places.put(sorted.get(i).id(), i);
      require(before == null, "a node appears twice");
    }
    int[] placeOf = given.stream().mapToInt(node -> places.getOrDefault(node.id(), 0)).toArray();
    short[] result = new short[owners.length];
    BitSet owning = new BitSet();
    for (int slot = 0; slot < result.length; slot++) {
      result[slot] = (short) placeOf[owners[slot]];
      owning.set(result[slot]);
    }
    require(owning.cardinality() == sorted.size(), "a node owns no slot");
    return result;
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // generic arrays cannot be created
  private List<NodeId>[] preferences(ReplicaWalk walk) {
    require(walk.totalWanted() <= MAX_PREFERENCE, "replicas are more than " + MAX_PREFERENCE);
    List<NodeId>[] result = new List[owners.length];
    Map<List<NodeId>, List<NodeId>> shared = new HashMap<>();
    int[] tokens = tokens();
    for (int i = 0; i < tokens.length; i++) {
      walk.begin();
      int met = 0;
      while (met < tokens.length && !walk.offer(owners[tokens[(i + met) % tokens.length]])) {
        met++;
      }
      List<NodeId> list = new ArrayList<>(walk.count());
      for (int place = 0; place < walk.count(); place++) {
        list.add(nodes.get(walk.taken(place)).id());
      }
      int end = i + 1 < tokens.length ? tokens[i + 1] : owners.length;
      Arrays.fill(result, tokens[i], end, shared.computeIfAbsent(list, List::copyOf));
    }
    return result;
  }

  /** All nodes, ascending by id, for every slot. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // generic arrays cannot be created
  private List<NodeId>[] onePreference() {
    whyNotTogether(nodes, replicas)
        .ifPresent(reason -> {
          throw new IllegalArgumentException(reason);
        });
    List<NodeId>[] result = new List[owners.length];
    Arrays.fill(result, nodes.stream().map(RingNode::id).toList());
    return result;
  }

  /** Why one of some nodes cannot coordinate all slots; empty when it can. */
  public static Optional<String> whyNotTogether(List<RingNode> nodes, int replicas) {
    if (nodes.stream().map(RingNode::dataCentre).distinct().count() > 1) {
      return Optional.of("the nodes are in several data centres");
    }
    return nodes.size() > replicas
        ? Optional.of(
            "%d nodes are too many, because each key has %d replicas"
                .formatted(nodes.size(), replicas))
        : Optional.empty();
  }

  /** Whether a node can join: always, unless the ring {@link #keepsTogether()}. */
  public boolean hasRoomFor(RingNode node) {
    List<RingNode> more = new ArrayList<>(nodes);
    more.add(node);
    return !keepsTogether || whyNotTogether(more, replicas).isEmpty();
  }

  /** The first slots of the arcs, ascending. Slot 0 is always one of them. */
  private int[] tokens() {
    int[] result = new int[owners.length];
    int count = 1;
    for (int slot = 1; slot < owners.length; slot++) {
      if (owners[slot] != owners[slot - 1]) {
        result[count++] = slot;
      }
    }
    return Arrays.copyOf(result, count);
  }

  /** The version of the ring: each change increases it. */
  public long epoch() {
    return epoch;
  }

  /** The node that made this ring. */
  public NodeId proposer() {
    return proposer;
  }

  /** The cluster that this ring belongs to. */
  public ClusterIdentity identity() {
    return identity;
  }

  /** N: how many nodes hold a slot, in each data centre if there are several. */
  public int replicas() {
    return replicas;
  }

  /**
   * Whether all slots have the same preference list, and further nodes wait as spares. Only rings
   * of release 0.4.0 and earlier begin so; see {@code cluster/RING.md}.
   */
  public boolean keepsTogether() {
    return keepsTogether;
  }

  /** Whether it has several nodes, and as many as the replication factor. */
  public boolean isFullyReplicated() {
    return nodes.size() >= replicas && nodes.size() > 1;
  }

  /** The nodes, ascending by id. */
  public List<RingNode> nodes() {
    return nodes;
  }

  /** The node with this id, if it is in the ring. */
  public Optional<RingNode> node(NodeId id) {
    int place = placeOf(id);
    return place < 0 ? Optional.empty() : Optional.of(nodes.get(place));
  }

  /** Whether a node is in the ring. */
  public boolean contains(NodeId id) {
    return placeOf(id) >= 0;
  }

  private int placeOf(NodeId id) {
    int low = 0;
    int high = nodes.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = nodes.get(middle).id().compareTo(id);
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  /** The first node of a slot's preference list: usually its owner. */
  public NodeId primary(int slot) {
    return preferences[slot].getFirst();
  }

  /**
   * The replicas of a slot: its owner, then the others in clockwise order, unless the ring {@link
   * #keepsTogether()}. Shared and immutable.
   */
  public List<NodeId> preferenceList(int slot) {
    return preferences[slot];
  }

  /**
   * Every node once: the preference list of a slot, then its fallback nodes in clockwise order.
   * Computed step by step.
   */
  public Iterator<NodeId> walk(int slot) {
    return new Walk(slot);
  }

  /**
   * The ring as ranges of slots with the same preference list, ascending and complete. Neighbours
   * differ.
   */
  public List<SlotRange> ranges() {
    List<SlotRange> known = ranges;
    if (known == null) {
      known = findRanges();
      ranges = known;
    }
    return known;
  }

  private List<SlotRange> findRanges() {
    List<SlotRange> result = new ArrayList<>();
    int first = 0;
    for (int slot = 1; slot <= owners.length; slot++) {
      if (slot == owners.length || !preferences[slot].equals(preferences[first])) {
        result.add(new SlotRange(first, slot - 1, preferences[first]));
        first = slot;
      }
    }
    return List.copyOf(result);
  }

  /**
   * Neighbouring slots with the same preference list.
   *
   * @param first the lowest slot
   * @param last the highest slot, included
   */
  public record SlotRange(int first, int last, List<NodeId> replicas) {}

  /**
   * Whether this ring replaces another one, so that all nodes choose the same. Within a cluster the
   * higher epoch wins, and then the higher proposer; a proposer must not make two rings of one
   * epoch. Between clusters, the one wins that is likelier to have the data.
   */
  public boolean supersedes(Ring other) {
    return (identity.isSameCluster(other.identity) ? BY_EPOCH : BY_CLUSTER).compare(this, other)
        > 0;
  }

  /** This ring with another epoch. */
  Ring at(long newEpoch, NodeId newProposer) {
    return new Ring(this, newEpoch, newProposer, identity);
  }

  /** This ring with another identity, and with the substitutions that it lacks. */
  public Ring with(ClusterIdentity newIdentity) {
    Ring changed = new Ring(this, epoch, proposer, newIdentity);
    for (Substitution each : newIdentity.substitutions()) {
      if (!identity.substitutions().contains(each)
          && changed.contains(each.lost())
          && !changed.contains(each.fresh())) {
        changed = changed.with(each);
      }
    }
    return changed;
  }

  private Ring with(Substitution substitution) {
    List<RingNode> renamed =
        nodes.stream()
            .map(node ->
                node.id().equals(substitution.lost())
                    ? new RingNode(
                        substitution.fresh(), node.weight(), node.rack(), node.dataCentre())
                    : node)
            .toList();
    return withSameOwners(keepsTogether, renamed);
  }

  /** This ring with one coordinator for all slots, or with one for each. */
  public Ring withTogether(boolean together) {
    return withSameOwners(together, nodes);
  }

  private Ring withSameOwners(boolean together, List<RingNode> inSameOrder) {
    int[] owned = new int[owners.length];
    Arrays.setAll(owned, slot -> owners[slot]);
    return new Ring(epoch, proposer, identity, replicas, together, inSameOrder, owned);
  }

  /** Whether nodes and slots are equal, whatever the epochs are. */
  public boolean hasSameSlotsAs(Ring other) {
    return replicas == other.replicas
        && keepsTogether == other.keepsTogether
        && nodes.equals(other.nodes)
        && Arrays.equals(owners, other.owners);
  }

  /** The index in {@link #nodes} of a slot's owner. */
  int owner(int slot) {
    return owners[slot];
  }

  @Override
  public boolean equals(@Nullable Object object) {
    return object instanceof Ring other
        && epoch == other.epoch
        && proposer.equals(other.proposer)
        && identity.equals(other.identity)
        && hasSameSlotsAs(other);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(epoch) * 31 + Arrays.hashCode(owners);
  }

  @Override
  public String toString() {
    return "Ring[epoch=%d, proposer=%s, nodes=%d, replicas=%d]"
        .formatted(epoch, proposer, nodes.size(), replicas);
  }

  private final class Walk implements Iterator<NodeId> {
    private final Set<NodeId> met = new LinkedHashSet<>();
    private final Iterator<NodeId> preference;
    private int slot;

    Walk(int slot) {
      this.slot = slot;
      this.preference = preferences[slot].iterator();
    }

    @Override
    public boolean hasNext() {
      return met.size() < nodes.size();
    }

    @Override
    public NodeId next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      NodeId next = preference.hasNext() ? preference.next() : primary(slot);
      while (!met.add(next)) {
        slot = (slot + 1) % owners.length;
        next = primary(slot);
      }
      return next;
    }
  }

  /** The number of slots of which a node is a replica. */
  public int slotsOf(NodeId node) {
    return ranges().stream()
        .filter(range -> range.replicas().contains(node))
        .mapToInt(range -> range.last() - range.first() + 1)
        .sum();
  }
}
