package dev.rondo.cluster.region;

import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.RegionMessages.Lag;
import dev.rondo.cluster.network.transport.RegionMessages.Report;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;

/** The last report of each member, this node included. Times are monotonic. Not thread-safe. */
final class MemberReports {
  /** A comparison waits for longer backlogs, which bring the same rows for less. */
  private static final long DRAINED_MILLIS = 2000;

  /** Longer than the members of a region need to answer again after a partition. */
  private static final long STEADY_MILLIS = 2000;

  private record Last(Report report, long askedMillis) {}

  private final RegionState state;
  private final Map<NodeId, Last> byMember = new HashMap<>();
  private List<NodeId> members = List.of();
  private List<NodeId> answering = List.of();
  private long answeringSinceMillis;

  MemberReports(RegionState state) {
    this.state = state;
  }

  void add(NodeId member, Report report, long askedMillis) {
    byMember.merge(
        member,
        new Last(report, askedMillis),
        (last, next) -> next.askedMillis() < last.askedMillis() ? last : next);
  }

  /** Notes which members answer. */
  void update(List<NodeId> present, long nowMillis) {
    members = present;
    byMember.keySet().retainAll(present);
    List<NodeId> heard =
        Lists.filter(
            present,
            node ->
                byMember.containsKey(node)
                    && lastOf(node).askedMillis() >= nowMillis - RegionWatermark.SILENT_MILLIS);
    answeringSinceMillis = heard.equals(answering) ? answeringSinceMillis : nowMillis;
    answering = heard;
  }

  private Last lastOf(NodeId member) {
    return Objects.requireNonNull(byMember.get(member));
  }

  /** Whether no further member is about to answer. */
  boolean isSteady(long nowMillis) {
    return answering.size() == members.size() || nowMillis - answeringSinceMillis >= STEADY_MILLIS;
  }

  /** Whether a member is live, and its copy counts in its region. */
  boolean counts(NodeId member) {
    return byMember.containsKey(member)
        && state.isLive(member)
        && lastOf(member).report().countsInRegion();
  }

  /** The members with which this region can compare its copies. */
  List<NodeId> sources() {
    return Lists.filter(answering, this::counts);
  }

  /** Whether a member has a long backlog for this region. */
  boolean isBehind(NodeId member) {
    if (!answering.contains(member)) {
      return false;
    }
    Report report = lastOf(member).report();
    return Math.max(report.ofRegion().backlogMillis(), report.ofCluster().backlogMillis())
        > DRAINED_MILLIS;
  }

  /**
   * The longest lag that another live node has reported, as it may be by now.
   *
   * @param behind selects the numbers of the regions whose writes count
   */
  long longestLagMillis(IntPredicate behind, long nowMillis) {
    long longest = 0;
    for (NodeId member : state.live(List.copyOf(byMember.keySet()))) {
      Last last = lastOf(member);
      for (Lag lag : member.equals(state.self()) ? List.<Lag>of() : last.report().lags()) {
        if (behind.test(lag.region())) {
          longest = Math.max(longest, nowMillis - last.askedMillis() + lag.millis());
        }
      }
    }
    return longest;
  }
}
