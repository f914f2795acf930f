package dev.rondo.server.command;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.server.session.Session;

/** Has other nodes run what they have to run. Called on the session's event loop. */
@FunctionalInterface
public interface CommandRouting {
  /**
   * Runs a command that has passed all checks somewhere else, unless it should run here.
   *
   * @param dispatcher the caller
   * @param target receives the reply if the command runs elsewhere
   * @return whether it does
   */
  boolean takeOver(
      Dispatcher dispatcher,
      CommandSpec spec,
      byte[][] arguments,
      Session session,
      Consistency consistency,
      ReplyTarget target);
}
