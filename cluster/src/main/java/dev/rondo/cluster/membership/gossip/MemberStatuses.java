package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.MembershipView.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which members are live, suspect or down, from all reports. A witness counts if it has not
 * left and this node does not suspect it, and only for the present incarnation of the suspect.
 *
 * <p>A witness that also suspects this node does not count: it was isolated, and its other
 * suspicions are as wrong. Otherwise, after a network partition, the two sides would convince each
 * other that reachable members are down. For the same reason a witness in another data centre than
 * the suspect counts only if this node suspects the member as well.
 */
final class MemberStatuses {
  /** How many witnesses make a member down, if the cluster has enough other members. */
  private static final int WITNESSES = 2;

  private MemberStatuses() {}

  static MembershipView view(MemberTable table, FailureDetector detector) {
    List<Member> members = new ArrayList<>(table.size());
    List<Member> strangers = new ArrayList<>();
    int present = 0;
    for (Report report : table.reports()) {
      Member member = report.member();
      if (!table.isForeign(report)) {
        members.add(member);
        present += member.hasLeft() ? 0 : 1;
      } else if (table.hasMet(member.id())
          && !member.hasLeft()
          && !detector.isSuspect(member.id())) {
        strangers.add(member);
      }
    }
    Map<NodeId, Integer> witnesses = witnesses(table, detector);
    int needed = Math.clamp(present - 1L, 1, WITNESSES);
    List<Status> statuses = new ArrayList<>(members.size());
    for (Member member : members) {
      statuses.add(status(member, table, detector, witnesses, needed));
    }
    return new MembershipView(table.self().member().id(), members, statuses, strangers);
  }

  private static Status status(
      Member member,
      MemberTable table,
      FailureDetector detector,
      Map<NodeId, Integer> witnesses,
      int needed) {
    if (member.hasLeft()) {
      return Status.DOWN;
    }
    if (table.isSelf(member.id())) {
      return Status.LIVE;
    }
    if (witnesses.getOrDefault(member.id(), 0) >= needed) {
      return Status.DOWN;
    }
    return detector.isSuspect(member.id()) ? Status.SUSPECT : Status.LIVE;
  }

  /** How many trusted members suspect each member in its present incarnation. */
  private static Map<NodeId, Integer> witnesses(MemberTable table, FailureDetector detector) {
    Map<NodeId, Integer> witnesses = new HashMap<>();
    for (Report witness : table.reports()) {
      Member member = witness.member();
      if (member.hasLeft()
          || table.isForeign(witness)
          || detector.isSuspect(member.id())
          || suspectsSelf(witness, table)) {
        continue;
      }
      for (Suspicion suspicion : witness.suspicions()) {
        Report suspect = table.get(suspicion.suspect());
        if (suspect != null
            && !suspicion.suspect().equals(member.id())
            && suspect.member().incarnation() == suspicion.incarnation()
            && (suspect.member().dataCentre().equals(member.dataCentre())
                || detector.isSuspect(suspicion.suspect()))) {
          witnesses.merge(suspicion.suspect(), 1, Integer::sum);
        }
      }
    }
    return witnesses;
  }

  /**
   * Whether the witness suspected this node when it wrote its report, even if that was refuted
   * since.
   */
  private static boolean suspectsSelf(Report witness, MemberTable table) {
    return witness.suspicions().stream().anyMatch(each -> table.isSelf(each.suspect()));
  }
}
