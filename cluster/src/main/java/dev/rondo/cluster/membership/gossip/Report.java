package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.storage.bytes.Hashes;
import java.util.List;

/**
 * A member's record and the members that it suspects. Immutable. It keeps its encoded contents
 * (everything but id, incarnation and heartbeat), which most reports share with the next one.
 */
final class Report {
  /** The most suspicions in a report: a member that suspects more is isolated itself. */
  static final int MAX_SUSPICIONS = 256;

  private final Member member;
  private final List<Suspicion> suspicions;
  private final byte[] contents;
  private final ReportVersion version;

  private Report(Member member, List<Suspicion> suspicions, byte[] contents, int hash) {
    this.member = member;
    this.suspicions = suspicions;
    this.contents = contents;
    this.version = new ReportVersion(member.incarnation(), member.heartbeat(), hash);
  }

  static Report of(Member member, List<Suspicion> suspicions) {
    if (suspicions.size() > MAX_SUSPICIONS) {
      throw new IllegalArgumentException("too many suspicions: " + suspicions.size());
    }
    byte[] contents = ReportCodec.encodeContents(member, suspicions);
    return new Report(
        member, List.copyOf(suspicions), contents, Hashes.crc32c(contents, 0, contents.length));
  }

  /** A report of another member; unknown bytes at the end of its contents are kept. */
  static Report received(Member member, List<Suspicion> suspicions, byte[] contents) {
    return new Report(
        member, List.copyOf(suspicions), contents, Hashes.crc32c(contents, 0, contents.length));
  }

  Member member() {
    return member;
  }

  /** The members that this member suspects, in the order of their ids. */
  List<Suspicion> suspicions() {
    return suspicions;
  }

  ReportVersion version() {
    return version;
  }

  /** The size of this report in a packet. */
  int encodedBytes() {
    return ReportCodec.HEAD_BYTES + contents.length;
  }

  void writeTo(FieldWriter into) {
    ReportCodec.writeHead(member, contents.length, into);
    into.raw(contents);
  }

  boolean suspects(Member other) {
    for (Suspicion suspicion : suspicions) {
      if (suspicion.suspect().equals(other.id())) {
        return suspicion.incarnation() == other.incarnation();
      }
    }
    return false;
  }

  /** This report's contents with other counters. */
  Report at(long incarnation, long heartbeat) {
    return new Report(member.at(incarnation, heartbeat), suspicions, contents, version.hash());
  }
}
