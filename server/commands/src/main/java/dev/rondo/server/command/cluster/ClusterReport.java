package dev.rondo.server.command.cluster;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.membership.gossip.MembershipView.Status;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.Ring.SlotRange;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.storage.key.Slots;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster at one moment, as one of its nodes sees it.
 *
 * @param self the node that sees it
 * @param nodes all members that are not forgotten, in the order of ids, this node among them
 * @param epoch the number of the ring, 0 while there is none
 * @param ranges the ring in runs of slots with one preference list, ascending; empty while there is
 *     none
 * @param dataCentres of the nodes of the ring, also of those that gossip has not named
 * @param messagesSent how many messages this node sent to others since it started
 * @param messagesReceived how many it got
 * @param leases the number of slots that this node holds the lease of
 * @param keepsTogether whether one node coordinates all slots
 */
public record ClusterReport(
    NodeId self,
    List<KnownNode> nodes,
    long epoch,
    List<SlotRange> ranges,
    Map<NodeId, String> dataCentres,
    long messagesSent,
    long messagesReceived,
    int leases,
    boolean keepsTogether) {

  /**
   * A member as this node sees it.
   *
   * @param member the state that it gossips
   * @param status whether it is reachable
   * @param clockOffsetMillis how far its machine's clock is ahead of the cluster time; null if it
   *     has not reported that
   */
  public record KnownNode(Member member, Status status, @Nullable Long clockOffsetMillis) {
    NodeId id() {
      return member.id();
    }

    String dataCentre() {
      return member.dataCentre();
    }

    boolean isLive() {
      return status == Status.LIVE;
    }

    /** Whether it may coordinate slots while it is live. */
    boolean isCaughtUp() {
      return member.state() == MemberState.UP;
    }
  }

  public ClusterReport {
    nodes = List.copyOf(nodes);
    ranges = List.copyOf(ranges);
    dataCentres = Map.copyOf(dataCentres);
  }

  /** A snapshot of a node's view of the cluster. */
  public static ClusterReport of(Node node, int leases, long messagesSent, long messagesReceived) {
    MembershipView view = node.members();
    Ring ring = node.ring();
    Map<NodeId, Long> clocks = node.clocks().offsetsMillis();
    return new ClusterReport(
        view.self().id(),
        view.members().stream()
            .map(member -> new KnownNode(member, view.status(member.id()), clocks.get(member.id())))
            .toList(),
        ring == null ? 0 : ring.epoch(),
        ring == null ? List.of() : ring.ranges(),
        ring == null
            ? Map.of()
            : ring.nodes().stream().collect(Collectors.toMap(RingNode::id, RingNode::dataCentre)),
        messagesSent,
        messagesReceived,
        leases,
        ring != null && ring.keepsTogether());
  }

  /** This report with the ports for clients that use TLS. */
  ClusterReport forEncryptedClients() {
    return withMembers(Member::forEncryptedClients);
  }

  /** This report with the ports of the slot map. */
  ClusterReport forClusterClients(boolean isEncrypted) {
    return withMembers(member -> member.forClusterClients(isEncrypted));
  }

  /** This node's data centre without direct ports, as if a node led its only range of slots. */
  ClusterReport asOneRange(NodeId first) {
    List<KnownNode> near =
        withMembers(member -> member.withDirectPort(0)).present().stream()
            .filter(node -> node.dataCentre().equals(dataCentre()))
            .toList();
    List<NodeId> ids =
        Stream.concat(Stream.of(first), near.stream().map(KnownNode::id)).distinct().toList();
    return new ClusterReport(
        self,
        near,
        epoch,
        ranges.isEmpty() ? ranges : List.of(new SlotRange(0, Slots.COUNT - 1, ids)),
        dataCentres,
        messagesSent,
        messagesReceived,
        leases,
        keepsTogether);
  }

  private ClusterReport withMembers(UnaryOperator<Member> change) {
    return new ClusterReport(
        self,
        nodes.stream()
            .map(node ->
                new KnownNode(change.apply(node.member()), node.status(), node.clockOffsetMillis()))
            .toList(),
        epoch,
        ranges,
        dataCentres,
        messagesSent,
        messagesReceived,
        leases,
        keepsTogether);
  }

  /** The members that have not left, which are those that Redis would list. */
  public List<KnownNode> present() {
    return nodes.stream().filter(node -> !node.member().hasLeft()).toList();
  }

  /** The data centre of this node. */
  String dataCentre() {
    KnownNode own = node(self);
    return own == null ? "" : own.dataCentre();
  }

  /** The number of reachable nodes, including this one. */
  public int liveNodes() {
    return (int) present().stream().filter(KnownNode::isLive).count();
  }

  /** The nodes of the ring, ascending by id; none while there is no ring. */
  public List<NodeId> ringNodes() {
    return ranges.stream().flatMap(range -> range.replicas().stream()).distinct().sorted().toList();
  }

  /** A member that has not left; null when there is none with that id. */
  public @Nullable KnownNode node(NodeId id) {
    for (KnownNode node : nodes) {
      if (node.id().equals(id) && !node.member().hasLeft()) {
        return node;
      }
    }
    return null;
  }

  /**
   * The unreachable node of the ring whose place a node that waits to join could take; preferably
   * one that had the same address. It is in the same data centre. Empty for any other node, and if
   * that is another data centre of which the ring has no reachable node: those may all be healthy
   * behind a network partition.
   */
  public Optional<NodeId> mayReplace(NodeId waiting) {
    KnownNode fresh = node(waiting);
    if (fresh == null || !fresh.isLive() || fresh.member().state() != MemberState.JOINING) {
      return Optional.empty();
    }
    List<NodeId> ring = ringNodes();
    List<NodeId> near =
        ring.stream().filter(id -> fresh.dataCentre().equals(dataCentres.get(id))).toList();
    boolean isReachable =
        fresh.dataCentre().equals(dataCentre())
            || near.stream().anyMatch(id -> isKnownAs(id, KnownNode::isLive));
    if (ring.contains(waiting) || !isReachable) {
      return Optional.empty();
    }
    NodeAddress address = fresh.member().busAddress();
    return near.stream()
        .filter(id -> !isKnownAs(id, KnownNode::isLive))
        .min(
            Comparator.comparing(
                id -> !isKnownAs(id, lost -> lost.member().busAddress().equals(address))));
  }

  private boolean isKnownAs(NodeId id, Predicate<KnownNode> condition) {
    KnownNode known = node(id);
    return known != null && condition.test(known);
  }
}
