package dev.rondo.server.command.replies;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;

/** Writes one whole reply. May throw {@link CommandException} before it has written anything. */
@FunctionalInterface
public interface Reply {
  void writeTo(ReplyWriter out);

  /** Its length if it is encoded already, and so may be written at any later time; else -1. */
  default int encodedBytes() {
    return -1;
  }
}
