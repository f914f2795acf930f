package dev.rondo.server.command.replies;

import dev.rondo.cluster.async.EarlyReply;
import org.jspecify.annotations.Nullable;

/** The destination of a command's reply: the connection's reply queue, or EXEC's array. */
@FunctionalInterface
public interface ReplyTarget extends EarlyReply.Source {
  /** Receives the reply; called once per command, on any thread. */
  void deliver(Reply reply);

  @Override
  default @Nullable EarlyReply earlyReply() {
    return null;
  }

  /** Whether the reply goes to another node, in one message. */
  default boolean isRemote() {
    return false;
  }

  /** Whether a reply that this thread delivers is written before {@link #deliver} returns. */
  default boolean writesAtOnce() {
    return false;
  }

  /** Whether nobody waits for the reply any more, so that a read need not start. */
  default boolean isAbandoned() {
    return false;
  }

  /** Whether the request has waited for longer than {@code max-request-wait}; on its event loop. */
  default boolean isOverdue() {
    return false;
  }

  /** Whether the request must not start, because an earlier one has failed; on its event loop. */
  default boolean isCancelled() {
    return false;
  }

  /** This target if it takes a reply in parts; otherwise null. */
  default @Nullable StreamTarget stream() {
    return null;
  }

  /** A blocking command is attempted, perhaps long after it began; on the client's event loop. */
  default void attemptBegins() {}

  /** Replaces {@link #deliver} for a reply that is sent regardless of CLIENT REPLY. */
  default void deliverAlways(Reply reply) {
    deliver(reply);
  }

  /**
   * Receives the reply of a blocking command that found nothing, instead of {@link #deliver}: the
   * implementation may let the client wait, and then writes no reply now.
   */
  default void deliverNothing(Reply reply) {
    deliver(reply);
  }

  /**
   * As {@link #deliverNothing(Reply)}; if the client waits, its next attempt uses other arguments.
   */
  default void deliverNothing(byte[][] again, Reply reply) {
    deliverNothing(reply);
  }

  /**
   * Receives the error reply of a failed command, instead of {@link #deliver}.
   *
   * @param cause the reason
   */
  default void deliverFailure(Throwable cause, Reply reply) {
    deliver(reply);
  }
}
