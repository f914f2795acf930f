package dev.rondo.server.command.replies;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;

/** Writes one whole reply. May throw {@link CommandException} before it has written anything. */
@FunctionalInterface
public interface Reply {
  void writeTo(ReplyWriter out);

  /** A reply with these {@link #heldBytes}. */
  static Reply holding(long bytes, Reply reply) {
    return new Reply() {
      @Override
      public void writeTo(ReplyWriter out) {
        reply.writeTo(out);
      }

      @Override
      public long heldBytes() {
        return bytes;
      }
    };
  }

  /** The reply's length if it is encoded already, and so may be written later; else -1. */
  default int encodedBytes() {
    return -1;
  }

  /** About how much memory it holds until it is written; 0 if that is little, or not known. */
  default long heldBytes() {
    return Math.max(0, encodedBytes());
  }
}
