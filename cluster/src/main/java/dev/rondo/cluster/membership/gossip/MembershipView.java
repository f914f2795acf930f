package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster and their status, as this node sees them at one moment. Immutable; a
 * look-up is one hash access. A heartbeat alone makes no new view, so the members' heartbeats in it
 * may be old.
 */
public final class MembershipView {
  /** Whether a member can be reached. */
  public enum Status {
    /** The member can be reached, as far as this node knows. */
    LIVE,
    /** This node suspects the member, but too few others agree. */
    SUSPECT,
    /**
     * At least two members, or the only other one in a cluster of two, suspect it; or it has left.
     */
    DOWN
  }

  private record Entry(Member member, Status status) {}

  private final Member self;
  private final Map<NodeId, Entry> byId;
  private final List<Member> members;
  private final List<Member> live;
  private final List<NodeId> liveOthers;
  private final List<NodeId> donors;
  private final List<Member> strangers;

  /**
   * @param members all, in the order of ids, with this node
   * @param statuses their statuses, in the same order
   */
  MembershipView(NodeId self, List<Member> members, List<Status> statuses, List<Member> strangers) {
    this.strangers = List.copyOf(strangers);
    this.donors =
        members.stream()
            .filter(member -> member.affiliation().isDonor() && !member.hasLeft())
            .map(Member::id)
            .toList();
    this.members = List.copyOf(members);
    this.byId = new HashMap<>(2 * members.size());
    List<Member> alive = new ArrayList<>(members.size());
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      byId.put(member.id(), new Entry(member, statuses.get(i)));
      if (statuses.get(i) == Status.LIVE) {
        alive.add(member);
      }
    }
    this.live = List.copyOf(alive);
    this.liveOthers = alive.stream().map(Member::id).filter(id -> !id.equals(self)).toList();
    Entry own = byId.get(self);
    if (own == null) {
      throw new IllegalArgumentException("a node is a member of its own cluster");
    }
    this.self = own.member();
  }

  /** This node. */
  public Member self() {
    return self;
  }

  /** Whether a member is known to have left permanently. */
  public boolean hasLeft(NodeId id) {
    Member member = member(id);
    return member != null && member.hasLeft();
  }

  /** All members that are not forgotten, in the order of ids, with this node. */
  public List<Member> members() {
    return members;
  }

  /**
   * The members with the status LIVE, in the order of ids; includes this node until it has left.
   */
  public List<Member> live() {
    return live;
  }

  /** The ids of the live members, without this node. */
  public List<NodeId> liveOthers() {
    return liveOthers;
  }

  /** The members, live or not, whose reports say that they have rows to hand over. */
  public List<NodeId> donors() {
    return donors;
  }

  /** The live nodes of other clusters that are in contact with this one. They are no members. */
  public List<Member> strangers() {
    return strangers;
  }

  /** The member with this id; null when there is none. */
  public @Nullable Member member(NodeId id) {
    Entry entry = byId.get(id);
    return entry == null ? null : entry.member();
  }

  /** The status of a member; DOWN when there is none with this id. */
  public Status status(NodeId id) {
    Entry entry = byId.get(id);
    return entry == null ? Status.DOWN : entry.status();
  }

  /**
   * Whether a member can be reached: it is known, has not left, and is neither suspected nor down.
   */
  public boolean isLive(NodeId id) {
    return status(id) == Status.LIVE;
  }

  /** Whether the views differ at most by heartbeats. */
  boolean sameAs(MembershipView other) {
    return areSame(members, other.members)
        && areSame(strangers, other.strangers)
        && members.stream().map(Member::id).allMatch(id -> status(id) == other.status(id));
  }

  private static boolean areSame(List<Member> some, List<Member> others) {
    return some.size() == others.size()
        && IntStream.range(0, some.size())
            .allMatch(i -> some.get(i).differsByHeartbeatAtMost(others.get(i)));
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("view of ").append(self.id()).append(':');
    for (Member member : members) {
      text.append(' ')
          .append(member.id())
          .append('/')
          .append(member.incarnation())
          .append('=')
          .append(member.state())
          .append(',')
          .append(status(member.id()));
    }
    return text.toString();
  }

  /** The lowest protocol version of the live members, including this node. */
  public int lowestVersion() {
    return live().stream()
        .mapToInt(Member::protocolVersion)
        .reduce(self().protocolVersion(), Math::min);
  }
}
