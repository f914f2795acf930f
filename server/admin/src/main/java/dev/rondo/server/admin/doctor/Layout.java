package dev.rondo.server.admin.doctor;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring.SlotRange;
import dev.rondo.storage.key.Slots;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and their slots, as one node sees them.
 *
 * @param nodes the members that have not left, and all nodes of the ring
 * @param ranges of the ring in use; empty while there is none
 * @param levels the default levels of reads and writes
 * @param change of the ring; null for none
 * @param isUpgrading whether there is a ring, but its cluster version is that of an earlier release
 * @param isProvisional whether the cluster was bootstrapped without a majority of its seeds
 * @param strangers the addresses and clusters of the nodes of other clusters that are in contact
 *     with this one
 * @param donors the nodes that still have keys to hand over
 */
public record Layout(
    NodeId self,
    List<Node> nodes,
    List<SlotRange> ranges,
    List<Level> levels,
    @Nullable Change change,
    boolean isUpgrading,
    boolean isProvisional,
    List<String> strangers,
    List<NodeId> donors) {

  /** The state of a node. */
  public enum State {
    UP,
    /** Not in the ring yet. */
    JOINING,
    /** The node receives writes that it missed, or is about to stop. */
    CATCHING_UP,
    /** Gossip reports it as live, but it does not answer the doctor. */
    SILENT,
    DOWN
  }

  /**
   * One node.
   *
   * @param address for clients; its id while gossip has not named it
   * @param clockOffsetMillis how far its machine's clock is ahead of the cluster time
   * @param isUpgraded false for a node of the previous release
   * @param name its {@code node-name}; empty for none
   * @param downSinceMillis since 1970; null unless that is recorded
   */
  public record Node(
      NodeId id,
      String address,
      String dataCentre,
      String rack,
      State state,
      long clockOffsetMillis,
      boolean isUpgraded,
      String name,
      @Nullable Long downSinceMillis) {
    /** How texts name it. */
    public String label() {
      return name.isEmpty() ? address : name;
    }

    /** Whether a question can reach it. */
    public boolean canBeAsked() {
      return state != State.DOWN;
    }
  }

  /**
   * A change of the ring.
   *
   * @param kind such as {@code join}
   * @param subjects the nodes that join or get another weight, or else those that leave
   * @param participants the nodes that it waits for
   * @param alsoWritten the ranges of the other ring, if writes need its quorums, too
   */
  public record Change(
      String kind, List<NodeId> subjects, List<NodeId> participants, List<SlotRange> alsoWritten) {}

  /** The nodes that have slots in the ring in use. */
  public List<Node> ringNodes() {
    Set<NodeId> placed =
        ranges.stream().flatMap(range -> range.replicas().stream()).collect(Collectors.toSet());
    return nodes.stream().filter(node -> placed.contains(node.id())).toList();
  }

  /** Whether a node has slots, or gets some by the change in progress. */
  public boolean isPlaced(NodeId node) {
    return (change != null && change.participants().contains(node))
        || ranges.stream().anyMatch(range -> range.replicas().contains(node));
  }

  /**
   * Whether a node is live and new, and no read depends on it yet. Gossip reports such a node as
   * catching up between the end of its transfer and its entry into the ring.
   */
  boolean isJoining(Node node) {
    return node.state() == State.JOINING
        || (node.canBeAsked()
            && change != null
            && !change.kind().equals("leave")
            && change.subjects().contains(node.id())
            && !ringNodes().contains(node));
  }

  /** The other data centres of the ring that have no live node. */
  Set<String> lostDataCentres() {
    List<Node> placed = ringNodes();
    Set<String> lost =
        placed.stream().map(Node::dataCentre).collect(Collectors.toCollection(TreeSet::new));
    placed.stream().filter(Node::canBeAsked).map(Node::dataCentre).forEach(lost::remove);
    lost.remove(own().dataCentre());
    return lost;
  }

  /** The data centres without which the others cannot serve some slots at the default levels. */
  List<String> neededDataCentres() {
    Map<String, Set<NodeId>> centres =
        ringNodes().stream()
            .collect(
                Collectors.groupingBy(
                    Node::dataCentre,
                    TreeMap::new,
                    Collectors.mapping(Node::id, Collectors.toSet())));
    return centres.size() < 2
        ? List.of()
        : centres.entrySet().stream()
            .filter(centre -> needs(centre.getValue()))
            .map(Map.Entry::getKey)
            .toList();
  }

  private boolean needs(Set<NodeId> centre) {
    return ranges.stream()
        .map(SlotRange::replicas)
        .anyMatch(replicas -> {
          long left = replicas.stream().filter(node -> !centre.contains(node)).count();
          return levels.stream()
              .anyMatch(level ->
                  level == Level.Named.EACH_QUORUM
                      || (!level.isLocal() && left < level.required(replicas.size())));
        });
  }

  /** Whether a node may be healthy behind a network partition, so that no advice gives it up. */
  boolean isInLostDataCentre(Node node) {
    return lostDataCentres().contains(node.dataCentre());
  }

  /** The node whose view this is. */
  public Node own() {
    return nodes.stream().filter(node -> node.id().equals(self)).findFirst().orElseThrow();
  }

  /** Whether this node keeps the ring: of its live nodes, it has the lowest id. */
  public boolean isKeeper() {
    return ringNodes().stream()
        .filter(Node::canBeAsked)
        .map(Node::id)
        .min(Comparator.naturalOrder())
        .equals(Optional.of(self));
  }

  /** Whether all nodes of the ring are up, and it does not change. */
  public boolean isStable() {
    return change == null && ringNodes().stream().allMatch(node -> node.state() == State.UP);
  }

  /** The change in progress in words, such as "join of rondo-3". */
  public Optional<String> describeChange(Function<Node, String> label) {
    return Optional.ofNullable(change)
        .map(plan -> {
          List<String> names =
              nodes.stream()
                  .filter(node -> plan.subjects().contains(node.id()))
                  .map(label)
                  .toList();
          String noun =
              switch (plan.kind()) {
                case "replace" -> "replacement";
                case "reweigh" -> "change of weight";
                case "rearrange" -> "change of the order of replicas";
                default -> plan.kind();
              };
          return names.isEmpty() ? noun : noun + " of " + Words.list(names);
        });
  }

  /** The ids of the nodes that meet a condition. */
  Set<NodeId> ids(Predicate<Node> condition) {
    return nodes.stream().filter(condition).map(Node::id).collect(Collectors.toSet());
  }

  /** The layout of a node without a cluster. */
  public static Layout single(NodeId self, String address) {
    return new Layout(
        self,
        List.of(new Node(self, address, "", "", State.UP, 0, true, "", null)),
        List.of(new SlotRange(0, Slots.COUNT - 1, List.of(self))),
        List.of(Level.Named.ONE),
        null,
        false,
        false,
        List.of(),
        List.of());
  }
}
