package dev.rondo.cluster.network.transport;

import dev.rondo.cluster.network.transport.Message.Reply;
import dev.rondo.cluster.network.transport.Message.Request;
import dev.rondo.cluster.network.transport.Message.Status;

/** The messages that undo a flush. {@code cluster/UNDO.md} specifies their contents. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public interface UndoMessages {
  /** Lists, scans, reads or restores flushed rows. */
  record Undo(long id, byte[] contents) implements Request {
    static final Kind<Undo, MessageReader> KIND =
        new Kind<>(
            76,
            (m, out) -> out.varint(m.id).tail(m.contents),
            in -> new Undo(in.varint(), in.tail()));
  }

  /**
   * The answer to an {@link Undo}.
   *
   * @param status NOT_READY if a retry may succeed, FAILED if not
   * @param contents the result; after a failure, its reason
   */
  record UndoReply(long id, Status status, byte[] contents) implements Reply {
    static final Kind<UndoReply, MessageReader> KIND =
        new Kind<>(
            77,
            (m, out) -> out.varint(m.id).constant(m.status).tail(m.contents),
            in -> new UndoReply(in.varint(), in.status(), in.tail()));
  }
}
