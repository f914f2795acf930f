package dev.rondo.server.command.dispatch;

import dev.rondo.server.command.table.Command;
import dev.rondo.server.session.Session;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Runs the commands that have waited for earlier ones of their client. Several of them run as a
 * <i>batch</i>, which keeps their order through retries and failovers. Called on the client's event
 * loop.
 */
public interface Batching {
  /** Runs each command alone on this node. */
  Batching NONE =
      (batch, _) -> {
        CheckedCommand only = batch.getFirst();
        only.dispatcher()
            .runHere(only.command(), only.session(), only.consistency(), only.target());
      };

  /** Whether a command is a read that this node probably answers at once. */
  default boolean isPrompt(Command command, Session session) {
    return false;
  }

  /** Called when a command starts waiting. */
  default void queued(CheckedCommand command) {}

  /**
   * How many commands from the head of a queue form the next batch; at least one.
   *
   * @param nanosEach how long each command of the previous batch took
   */
  default int length(List<CheckedCommand> queue, long nanosEach) {
    return 1;
  }

  /**
   * Runs a batch, and answers its commands.
   *
   * @param requeue is called before the answers if only some of several commands have run, with
   *     their number. The others get no answer. 0 means that the batch has failed without effect:
   *     one command may be the cause, so each must then run alone
   */
  void run(List<CheckedCommand> batch, IntConsumer requeue);
}
