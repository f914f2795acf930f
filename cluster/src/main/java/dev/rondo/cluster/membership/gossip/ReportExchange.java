package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.GossipPacket.Delta;
import dev.rondo.cluster.membership.gossip.GossipPacket.Digest;
import dev.rondo.cluster.membership.gossip.GossipPacket.Row;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Exchanges reports with another member. One member opens with a digest. The other answers with the
 * reports that the first one misses, and with a digest of those that it misses itself, which the
 * first one sends. If only the heartbeats differ, the row of the digest is enough. No packet
 * exceeds the budget: the rest waits for another exchange, which starts where this one ended.
 */
final class ReportExchange {
  /** A digest from another region lacks the heartbeats of a round trip, and of one more round. */
  private static final int USUAL_HEARTBEATS_BEHIND = 2;

  private final MemberTable table;
  private final int packetBytes;
  private int cursor;

  ReportExchange(MemberTable table, int packetBytes) {
    this.table = table;
    this.packetBytes = packetBytes;
  }

  /**
   * The result of comparing a digest with the own table.
   *
   * @param progressed members of which only the heartbeat is newer
   * @param claims versions of this node's own report that are newer than any it wrote since its
   *     start
   * @param rows of the digest to answer with: reports that this node misses, heartbeats that the
   *     other one misses
   * @param give reports that the other one misses
   */
  record Comparison(
      List<Row> progressed, List<ReportVersion> claims, List<Row> rows, List<Report> give) {
    Comparison() {
      this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }
  }

  /** A digest of all reports, this node's own first. */
  Digest open(SharedState.Value shared) {
    List<Row> rows = new ArrayList<>(table.size());
    rows.add(row(table.self()));
    for (Report report : table.reports()) {
      if (!table.isSelf(report.member().id())) {
        rows.add(row(report));
      }
    }
    int most = maxRows();
    if (rows.size() <= most) {
      return digest(false, true, shared, rows);
    }
    List<Row> some = new ArrayList<>(most);
    some.add(rows.getFirst());
    List<Row> others = rows.subList(1, rows.size());
    int start = Math.floorMod(cursor, others.size());
    for (int i = 0; i < most - 1; i++) {
      some.add(others.get((start + i) % others.size()));
    }
    cursor = (start + most - 1) % others.size();
    return digest(false, false, shared, some);
  }

  /** A digest that asks for all reports, and shows none. */
  Digest askForAll(SharedState.Value shared) {
    return digest(true, true, shared, List.of());
  }

  /** A digest of some rows that needs no answer. */
  Digest answer(List<Row> rows, SharedState.Value shared) {
    return digest(true, false, shared, rows.subList(0, Math.min(rows.size(), maxRows())));
  }

  private Digest digest(
      boolean answer, boolean complete, SharedState.Value shared, List<Row> rows) {
    Member self = table.self().member();
    return new Digest(
        self.busAddress(), answer, complete, shared.epoch(), shared.tieBreak(), List.copyOf(rows));
  }

  private int maxRows() {
    int head = PacketCodec.digestHeadBytes(table.self().member().busAddress());
    return (packetBytes - head) / PacketCodec.ROW_BYTES;
  }

  private static Row row(Report report) {
    return new Row(report.member().id(), report.version());
  }

  /** Compares a digest with the own table; changes neither. */
  Comparison compare(Digest digest) {
    Comparison comparison = new Comparison();
    Set<NodeId> listed = new HashSet<>();
    for (Row theirs : digest.rows()) {
      listed.add(theirs.id());
      compare(theirs, comparison);
    }
    if (digest.complete()) {
      for (Report report : table.reports()) {
        if (!listed.contains(report.member().id())) {
          comparison.give().add(report);
        }
      }
    }
    return comparison;
  }

  private void compare(Row theirs, Comparison comparison) {
    Report known = table.getEvenForgotten(theirs.id());
    ReportVersion ours = known == null ? ReportVersion.NONE : known.version();
    int order = theirs.version().compareTo(ours);
    boolean sameContents = theirs.version().sameContents(ours);
    if (order > 0 && table.isSelf(theirs.id())) {
      comparison.claims().add(theirs.version());
    } else if (order > 0
        && known != null
        && !known.member().hasLeft()
        && table.get(theirs.id()) == null) {
      comparison.rows().add(new Row(theirs.id(), ReportVersion.NONE)); // a stranger is back
    } else if (order > 0 && sameContents) {
      comparison.progressed().add(theirs);
    } else if (order > 0) {
      comparison.rows().add(new Row(theirs.id(), ours));
    } else if (order < 0 && known != null && sameContents) {
      comparison.rows().add(row(known));
    } else if (order < 0 && known != null) {
      comparison.give().add(known);
    }
  }

  /**
   * Whether a digest differs from the own table by more than the heartbeats that are on their way
   * to its sender.
   */
  boolean differsMuch(Digest digest) {
    for (Row theirs : digest.rows()) {
      Report known = table.get(theirs.id());
      if (known == null
          || !theirs.version().sameContents(known.version())
          || known.member().heartbeat() - theirs.version().heartbeat() > USUAL_HEARTBEATS_BEHIND) {
        return true;
      }
    }
    return false;
  }

  /** As many of the reports as fit into one packet; empty when there are none. */
  Optional<Delta> fit(List<Report> reports) {
    List<Report> some = new ArrayList<>();
    int bytes = PacketCodec.DELTA_HEAD_BYTES;
    for (int i = 0; i < reports.size(); i++) {
      Report report = reports.get(Math.floorMod(cursor + i, reports.size()));
      if (bytes + report.encodedBytes() <= packetBytes) {
        bytes += report.encodedBytes();
        some.add(report);
      }
    }
    if (some.size() < reports.size()) {
      cursor += some.size();
    }
    return some.isEmpty() ? Optional.empty() : Optional.of(new Delta(some));
  }
}
