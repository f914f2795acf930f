package dev.rondo.server.command;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.server.session.Session;

/** Forwards commands that must run on another node. Called on the session's event loop. */
@FunctionalInterface
public interface CommandRouting {
  /**
   * Forwards a command that has passed all checks, unless it should run here.
   *
   * @param dispatcher the caller
   * @param target receives the reply of a forwarded command
   * @return whether it was forwarded
   */
  boolean takeOver(
      Dispatcher dispatcher,
      CommandSpec spec,
      byte[][] arguments,
      Session session,
      Consistency consistency,
      ReplyTarget target);
}
