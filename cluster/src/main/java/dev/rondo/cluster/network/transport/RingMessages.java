package dev.rondo.cluster.network.transport;

import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.cluster.network.transport.Message.Reply;
import dev.rondo.cluster.network.transport.Message.Request;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.storage.key.Key;

/** The messages that change the ring and move slots. */
@SuppressWarnings("ArrayRecordComponent") // never compared; copying values is expensive
public interface RingMessages {
  /**
   * Sends the present topology, and asks whether the receiver is ready for the next phase of the
   * plan.
   *
   * @param topology as {@link dev.rondo.cluster.ring.TopologyCodec} writes it
   */
  record TopologyUpdate(long id, byte[] topology) implements Request {
    static final Kind<TopologyUpdate, MessageReader> KIND =
        new Kind<>(
            30,
            (m, out) -> out.varint(m.id).tail(m.topology),
            in -> new TopologyUpdate(in.varint(), in.tail()));
  }

  /**
   * The reply to a {@link TopologyUpdate}.
   *
   * @param epoch of the topology that the node uses now
   * @param ready whether it has done everything that the topology's phase demands
   */
  record TopologyReply(long id, long epoch, boolean ready) implements Reply {
    static final Kind<TopologyReply, MessageReader> KIND =
        new Kind<>(
            31,
            (m, out) -> out.varint(m.id).varint(m.epoch).flag(m.ready),
            in -> new TopologyReply(in.varint(), in.varint(), in.flag()));
  }

  /** Asks a donor to hand over its row of a key now. A WriteReply says whether it has done so. */
  record HandOver(long id, Key key) implements Request {
    static final Kind<HandOver, MessageReader> KIND =
        new Kind<>(
            37,
            (m, out) -> out.varint(m.id).lastKey(m.key),
            in -> new HandOver(in.varint(), in.key()));
  }

  /**
   * Fetches rows of slots that move to the sender.
   *
   * @param epoch the sender's ring
   * @param kind which part of the entries is needed
   * @param cursor where to continue, from the previous reply; 0 for the beginning
   * @param maxBytes the approximate size of the reply
   */
  record FetchRows(
      long id, long epoch, ReadKind kind, int firstSlot, int lastSlot, long cursor, int maxBytes)
      implements Request {
    static final Kind<FetchRows, MessageReader> KIND =
        new Kind<>(
            32,
            (m, out) ->
                out.varint(m.id)
                    .varint(m.epoch)
                    .constant(m.kind)
                    .varint(m.firstSlot)
                    .varint(m.lastSlot)
                    .varint(m.cursor)
                    .varint(m.maxBytes),
            in ->
                new FetchRows(
                    in.varint(),
                    in.varint(),
                    in.readKind(),
                    in.slot(),
                    in.slot(),
                    in.varint(),
                    in.integer()));

    public FetchRows {
      if (firstSlot > lastSlot) {
        throw new IllegalArgumentException("slots in the wrong order");
      }
    }
  }

  /** Fetches rows as {@link FetchRows} does, except for those that {@link FetchBodies} brings. */
  record FetchUnloggedRows(FetchRows rows) implements Request {
    static final Kind<FetchUnloggedRows, MessageReader> KIND =
        new Kind<>(
            36,
            (m, out) -> FetchRows.KIND.writer().accept(m.rows, out),
            in -> new FetchUnloggedRows(FetchRows.KIND.reader().apply(in)));

    @Override
    public long id() {
      return rows.id();
    }
  }

  /**
   * The reply to {@link FetchRows}.
   *
   * @param status the outcome; unless it is OK there are no rows
   * @param nextCursor where to continue; 0 at the end
   * @param rows a sequence of rows, see {@code cluster/PROTOCOL.md}
   */
  record FetchRowsReply(long id, Status status, long nextCursor, byte[] rows) implements Reply {
    static final Kind<FetchRowsReply, MessageReader> KIND =
        new Kind<>(
            33,
            (m, out) -> out.varint(m.id).constant(m.status).varint(m.nextCursor).tail(m.rows),
            in -> new FetchRowsReply(in.varint(), in.status(), in.varint(), in.tail()));
  }

  /**
   * Fetches rows of moving slots in the order in which their bodies lie on the receiver's disk.
   *
   * @param cursor where to continue, from the previous reply; 0 for the beginning
   * @param slots a bit for each, as {@link java.util.BitSet} has them
   */
  record FetchBodies(long id, long cursor, byte[] slots) implements Request {
    static final Kind<FetchBodies, MessageReader> KIND =
        new Kind<>(
            34,
            (m, out) -> out.varint(m.id).varint(m.cursor).tail(m.slots),
            in -> new FetchBodies(in.varint(), in.counter(), in.tail()));
  }

  /**
   * The reply to {@link FetchBodies}.
   *
   * @param status FAILED also if {@link FetchRows} is cheaper
   * @param nextCursor where to continue; 0 at the end
   * @param bytesRead the bytes of the body log that were read for this reply
   * @param bytesLeft the bytes of the body log that remain
   */
  record FetchBodiesReply(
      long id, Status status, long nextCursor, long bytesRead, long bytesLeft, byte[] rows)
      implements Reply {
    static final Kind<FetchBodiesReply, MessageReader> KIND =
        new Kind<>(
            35,
            (m, out) ->
                out.varint(m.id)
                    .constant(m.status)
                    .varint(m.nextCursor)
                    .varint(m.bytesRead)
                    .varint(m.bytesLeft)
                    .tail(m.rows),
            in ->
                new FetchBodiesReply(
                    in.varint(), in.status(), in.counter(), in.counter(), in.counter(), in.tail()));
  }
}
