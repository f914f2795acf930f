package dev.rondo.server.command.replies;

import java.util.function.Consumer;

/**
 * A target that takes a reply in parts, as fast as the client reads them. The last part goes to
 * {@link #deliver}.
 */
public interface StreamTarget extends ReplyTarget {

  @Override
  default StreamTarget stream() {
    return this;
  }

  /**
   * Receives a part, on any thread. The first part must be empty, because earlier replies may still
   * be pending.
   *
   * @param next is called once: with true when the next part may follow, with false when the
   *     connection has ended
   */
  void deliverPart(Reply part, Consumer<Boolean> next);

  /** Aborts a partly sent reply. The protocol cannot report an error in the middle of a reply. */
  void abort(Throwable cause);
}
