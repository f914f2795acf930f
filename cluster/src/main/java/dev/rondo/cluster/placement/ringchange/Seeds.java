package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.network.transport.Contact;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.Transport;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The configured seeds, and which nodes answer at their addresses. For one thread at a time. */
public final class Seeds {
  private final NodeId self;
  private final List<NodeAddress> configured;
  private final Transport transport;
  private boolean hasSelf;

  /**
   * @param hasSelf whether this node is known at its start to be one of its seeds, or has none
   */
  public Seeds(NodeId self, List<NodeAddress> addresses, boolean hasSelf, Transport transport) {
    this.self = self;
    this.configured = addresses;
    this.hasSelf = hasSelf;
    this.transport = transport;
  }

  /**
   * A sole name stands for all its machines, as that of a headless service does. In a list, each
   * name is one seed, because a host may have further addresses at which no node listens.
   */
  private List<NodeAddress> addresses() {
    return configured.size() == 1 ? transport.machinesOf(configured.getFirst()) : configured;
  }

  int size() {
    return addresses().size();
  }

  /**
   * Whether this node is one of its seeds, or has none. A seed's name may resolve only after the
   * start, as that of a new pod does. Gossip keeps calling the seeds, so the node then reaches
   * itself.
   */
  boolean hasSelf() {
    hasSelf |= addresses().stream().map(transport::contact).anyMatch(Contact.with(self)::equals);
    return hasSelf;
  }

  /** The seeds that do not resolve or answer. */
  List<NodeAddress> silent(MembershipView view) {
    return addresses().stream()
        .filter(seed -> transport.contact(seed) == null && nodeAt(seed, view) == null)
        .toList();
  }

  /** Whether a majority of the seeds meets a condition, which this node does; true for no seeds. */
  boolean haveMajority(MembershipView view, Predicate<NodeId> condition) {
    List<NodeAddress> addresses = addresses();
    int selves = 0;
    int others = 0;
    for (NodeAddress seed : addresses) {
      NodeId node = nodeAt(seed, view);
      if (self.equals(node)) {
        selves++;
      } else if (node != null && condition.test(node)) {
        others++;
      }
    }
    return addresses.isEmpty()
        || 2 * (others + Math.max(selves, hasSelf ? 1 : 0)) > addresses.size();
  }

  private @Nullable NodeId nodeAt(NodeAddress seed, MembershipView view) {
    for (Member member : view.live()) {
      if (member.busAddress().equals(seed)) {
        return member.id();
      }
    }
    Contact contact = transport.contact(seed);
    return contact == null ? null : contact.node();
  }

  private static boolean isStranger(NodeId node, MembershipView view) {
    return view.strangers().stream().map(Member::id).anyMatch(node::equals);
  }

  /** Describes a seed that answers but is not a member; null if there is none. */
  @Nullable String stranger(MembershipView view) {
    for (NodeAddress seed : addresses()) {
      Contact contact = transport.contact(seed);
      NodeId node = contact == null ? null : contact.node();
      if (contact != null
          && (node == null || (view.member(node) == null && !isStranger(node, view)))) {
        String reason =
            node == null
                ? contact.refusal()
                : "it may not reach this node at %s, see cluster-announce-ip"
                    .formatted(view.self().busAddress());
        return "the seed %s answers, but is not a member of this node's cluster: %s"
            .formatted(seed, reason);
      }
    }
    return null;
  }
}
