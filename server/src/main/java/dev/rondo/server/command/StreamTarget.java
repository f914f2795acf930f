package dev.rondo.server.command;

import java.util.function.Consumer;

/**
 * A target that takes a reply in parts, as fast as the client reads them. The last part goes to
 * {@link #deliver}.
 */
public interface StreamTarget extends ReplyTarget {
  /**
   * Takes a part, on any thread. The first one must be empty, because earlier replies may be
   * missing.
   *
   * @param next is called once: with true when the next part may follow, with false when the
   *     connection has ended
   */
  void deliverPart(Reply part, Consumer<Boolean> next);
}
