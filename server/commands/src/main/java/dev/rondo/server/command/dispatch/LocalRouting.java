package dev.rondo.server.command.dispatch;

import dev.rondo.cluster.Consistency;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.session.Session;

/** Runs every command on this node. */
public record LocalRouting(Batching batching) implements CommandRouting {
  /** The routing that forms no batches. */
  public static final LocalRouting DIRECT = new LocalRouting(Batching.NONE);

  @Override
  public void route(
      Dispatcher dispatcher,
      Command command,
      Session session,
      Consistency consistency,
      ReplyTarget target) {
    dispatcher.runHere(command, session, consistency, target);
  }

  @Override
  public boolean forwards() {
    return false;
  }
}
