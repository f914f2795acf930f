package dev.rondo.server.command.dispatch;

import dev.rondo.cluster.Consistency;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.session.Session;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Runs commands on the nodes that are responsible for them. */
@FunctionalInterface
public interface CommandRouting {

  /** Runs a command that has passed all checks; called on the session's event loop. */
  void route(
      Dispatcher dispatcher,
      Command command,
      Session session,
      Consistency consistency,
      ReplyTarget target);

  /** The MOVED error for a command that arrived on the direct port; null to run the command. */
  default @Nullable String redirection(Command command, Session session, Consistency consistency) {
    return null;
  }

  /**
   * The slots that a scan or count on the direct port covers; null for all. The set belongs to the
   * caller.
   */
  default @Nullable BitSet coveredSlots(Command command, Session session) {
    return null;
  }

  /** Whether commands may run on other nodes. */
  default boolean forwards() {
    return true;
  }

  /** Runs administrative commands on the other nodes. */
  default FanOut fanOut() {
    return FanOut.NONE;
  }

  /** Runs the commands that wait in a pipeline. */
  default Batching batching() {
    return Batching.NONE;
  }
}
