package dev.rondo.server.command.dispatch;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.session.Session;

/**
 * Runs every command on this node.
 *
 * @param ofScripts runs the scripts that may write, in the order of each client
 */
public record LocalRouting(CommandRouting ofScripts) implements CommandRouting {
  /** Without a queue for scripts: their callers keep the order themselves. */
  public static final LocalRouting DIRECT = new LocalRouting(Dispatcher::runHere);

  @Override
  public void route(
      Dispatcher dispatcher,
      Command command,
      Session session,
      Consistency consistency,
      ReplyTarget target) {
    if (command.spec().isWritingScript()) {
      ofScripts.route(dispatcher, command, session, consistency, target);
    } else {
      dispatcher.runHere(command, session, consistency, target);
    }
  }

  @Override
  public boolean forwards() {
    return false;
  }
}
