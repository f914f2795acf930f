package dev.rondo.server.command.dispatch;

import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Timeline;
import org.jspecify.annotations.Nullable;

/**
 * Receives every command, for statistics, slow log and others. Must be cheap; called on any thread.
 */
public interface CommandObserver {
  /** Observes nothing. */
  CommandObserver NONE =
      new CommandObserver() {
        @Override
        public void completed(Invocation call, long elapsedNanos, @Nullable String error) {}

        @Override
        public void errorReplied(String error) {}

        @Override
        public void rejected(@Nullable CommandSpec spec, String error) {}

        @Override
        public void lookedUp(boolean found) {}
      };

  /**
   * Called when a command has run and its reply was written.
   *
   * @param elapsedNanos the time since it was dispatched
   * @param error the error it answered, code first; null on success
   */
  void completed(Invocation call, long elapsedNanos, @Nullable String error);

  /**
   * Called on a client's node when the reply to a request is ready, wherever the request has run.
   *
   * @return whether it was logged as slow
   */
  default boolean answered(Command command, Session session, Timeline timeline) {
    return false;
  }

  /** Whether a request of this duration is slow. */
  default boolean isSlow(long nanos) {
    return false;
  }

  /** Called for an error inside a reply that is being written; the text starts with the code. */
  void errorReplied(String error);

  /**
   * Called when a command was refused before it ran.
   *
   * @param spec null when there is no such command
   * @param error the reply, code first
   */
  void rejected(@Nullable CommandSpec spec, String error);

  /** Called when a read-only command has looked up a key. */
  void lookedUp(boolean found);

  /** Called when a script or function runs with keys that have different coordinators. */
  default void spreadScript(String name) {}
}
