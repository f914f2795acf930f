package dev.rondo.server.command.dispatch;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.session.Session;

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
}
