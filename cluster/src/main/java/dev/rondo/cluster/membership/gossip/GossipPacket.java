package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.network.transport.Kind;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.cluster.network.transport.NodeAddress;
import java.util.List;

/** The content of a {@link dev.rondo.cluster.network.transport.Message.Gossip}. */
sealed interface GossipPacket {

  /**
   * Lists the reports that the sender has.
   *
   * @param sender the address for the answer: the receiver may not know the sender yet
   * @param answer whether this answers another digest; then no third one follows
   * @param complete whether the sender knows no other members
   * @param epoch of the sender's shared state
   * @param tieBreak of the sender's shared state
   */
  record Digest(
      NodeAddress sender,
      boolean answer,
      boolean complete,
      long epoch,
      long tieBreak,
      List<Row> rows)
      implements GossipPacket {
    static final Kind<Digest, FieldReader> KIND = new Kind<>(1, Digest::write, Digest::read);
    private static final int ANSWER = 1;
    private static final int COMPLETE = 2;

    private void write(FieldWriter out) {
      ReportCodec.writeAddress(sender, out.u8((answer ? ANSWER : 0) | (complete ? COMPLETE : 0)));
      out.i64(epoch).i64(tieBreak).u16(rows.size());
      rows.forEach(row -> row.write(out));
    }

    private static Digest read(FieldReader in) {
      int flags = in.u8();
      return new Digest(
          ReportCodec.readAddress(in),
          (flags & ANSWER) != 0,
          (flags & COMPLETE) != 0,
          in.i64(),
          in.i64(),
          in.shortList(PacketCodec.ROW_BYTES, () -> Row.read(in)));
    }
  }

  /** The version of a member's report; {@link ReportVersion#NONE} requests any. */
  record Row(NodeId id, ReportVersion version) {
    private void write(FieldWriter out) {
      out.i64(id.actor()).i64(version.incarnation()).i64(version.heartbeat()).i32(version.hash());
    }

    private static Row read(FieldReader in) {
      return new Row(new NodeId(in.i64()), new ReportVersion(counter(in), counter(in), in.i32()));
    }

    private static long counter(FieldReader in) {
      long counter = in.i64();
      if (counter < 0 || counter > Member.MAX_COUNTER) {
        throw new MalformedMessageException("a counter of " + counter);
      }
      return counter;
    }
  }

  /** Reports that the receiver misses. */
  record Delta(List<Report> reports) implements GossipPacket {
    static final Kind<Delta, FieldReader> KIND =
        new Kind<>(
            2,
            (m, out) -> {
              out.u16(m.reports.size());
              m.reports.forEach(report -> report.writeTo(out));
            },
            in -> new Delta(in.shortList(ReportCodec.HEAD_BYTES, () -> ReportCodec.read(in))));
  }

  /** The sender's shared state, newer than the receiver's. */
  record State(SharedState.Value value) implements GossipPacket {
    static final Kind<State, FieldReader> KIND =
        new Kind<>(
            3,
            (m, out) -> out.i64(m.value.epoch()).i64(m.value.tieBreak()).raw(m.value.bytes()),
            in -> new State(new SharedState.Value(in.i64(), in.i64(), in.raw(in.remaining()))));
  }
}
