package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest report of every member, with this node's own.
 *
 * <p>Members that left are forgotten after some time: they are no longer listed or gossiped. Their
 * last report is kept separately, so that a node that was unreachable meanwhile does not add them
 * again but learns that they left.
 */
final class MemberTable {
  /** The effect of a report. */
  enum Merge {
    /** The report is not newer than the known one, or not wanted. */
    IGNORED,
    /** Only the heartbeat is new. */
    PROGRESSED,
    /** The member is new, or its report has other contents. */
    CHANGED
  }

  private final NodeId self;
  private final int maxMembers;
  private final TreeMap<NodeId, Report> reports = new TreeMap<>();
  private final TreeMap<NodeId, Long> leftAtNanos = new TreeMap<>();
  private final Map<NodeId, Report> forgotten = new LinkedHashMap<>();

  /** The nodes from which a packet has come. A report that was passed on may be of a dead node. */
  private final Set<NodeId> met = new HashSet<>();

  private long changes;

  MemberTable(Report self, int maxMembers) {
    this.self = self.member().id();
    this.maxMembers = maxMembers;
    reports.put(this.self, self);
  }

  Report self() {
    Report report = reports.get(self);
    if (report == null) {
      throw new IllegalStateException("the own report is never removed");
    }
    return report;
  }

  /** Replaces this node's own report by a newer one. */
  void replaceSelf(Report report) {
    if (report.version().compareTo(self().version()) <= 0) {
      throw new IllegalArgumentException("the own report only ever gets newer");
    }
    if (!report.version().sameContents(self().version())) {
      changes++;
    }
    reports.put(self, report);
  }

  /** The report of a member; null when it is unknown or forgotten. */
  @Nullable Report get(NodeId id) {
    return reports.get(id);
  }

  /** As {@link #get}, also for a forgotten member that left. */
  @Nullable Report getEvenForgotten(NodeId id) {
    Report report = reports.get(id);
    return report != null ? report : forgotten.get(id);
  }

  /** All reports in the order of ids. */
  Collection<Report> reports() {
    return reports.values();
  }

  /** Whether a report is that of a node of another cluster. */
  boolean isForeign(Report report) {
    return report.member().affiliation().isForeignTo(self().member().affiliation());
  }

  /** Notes that a packet has come from a node. */
  void meet(NodeId id) {
    if (reports.containsKey(id) && met.add(id)) {
      changes++;
    }
  }

  boolean hasMet(NodeId id) {
    return met.contains(id);
  }

  int size() {
    return reports.size();
  }

  boolean isSelf(NodeId id) {
    return self.equals(id);
  }

  /** Stores the report of another member if it is newer. */
  Merge merge(Report report, long nowNanos) {
    NodeId id = report.member().id();
    if (isSelf(id)) {
      throw new IllegalArgumentException("the own report comes from another node");
    }
    Report known = getEvenForgotten(id);
    if (known != null && report.version().compareTo(known.version()) <= 0) {
      return Merge.IGNORED;
    }
    if (!reports.containsKey(id)) {
      return add(report);
    }
    reports.put(id, report);
    if (known != null && report.version().sameContents(known.version())) {
      return Merge.PROGRESSED;
    }
    noteLeaving(report, nowNanos);
    changes++;
    return Merge.CHANGED;
  }

  private Merge add(Report report) {
    NodeId id = report.member().id();
    if (report.member().hasLeft()) {
      keepDeparted(report);
      return Merge.IGNORED;
    }
    if (reports.size() >= maxMembers) {
      return Merge.IGNORED;
    }
    forgotten.remove(id);
    reports.put(id, report);
    changes++;
    return Merge.CHANGED;
  }

  private void noteLeaving(Report report, long nowNanos) {
    NodeId id = report.member().id();
    if (report.member().hasLeft()) {
      leftAtNanos.putIfAbsent(id, nowNanos);
    } else {
      leftAtNanos.remove(id);
    }
  }

  /** Updates the heartbeat of a report. */
  void advance(NodeId id, long heartbeat) {
    Report known = reports.get(id);
    if (known != null && heartbeat > known.member().heartbeat()) {
      reports.put(id, known.at(known.member().incarnation(), heartbeat));
    }
  }

  /** Forgets members that left at least {@code ageNanos} ago. */
  void forgetLeft(long nowNanos, long ageNanos) {
    leftAtNanos.entrySet().stream()
        .filter(left -> nowNanos - left.getValue() >= ageNanos)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::forget);
  }

  /** Forgets a node until it sends a newer report. */
  void forget(NodeId id) {
    keepDeparted(Objects.requireNonNull(reports.remove(id)));
    leftAtNanos.remove(id);
    met.remove(id);
    changes++;
  }

  private void keepDeparted(Report report) {
    forgotten.remove(report.member().id());
    forgotten.put(report.member().id(), report);
    if (forgotten.size() > maxMembers) {
      forgotten.remove(forgotten.keySet().iterator().next());
    }
  }

  /** The other members that have not left, in the order of ids. */
  List<Member> others() {
    List<Member> others = new ArrayList<>(reports.size());
    for (Report report : reports.values()) {
      if (!isSelf(report.member().id()) && !report.member().hasLeft()) {
        others.add(report.member());
      }
    }
    return others;
  }

  /** A counter of changes, without heartbeats. */
  long changes() {
    return changes;
  }
}
