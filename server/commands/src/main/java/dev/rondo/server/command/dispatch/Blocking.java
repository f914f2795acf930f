package dev.rondo.server.command.dispatch;

import dev.rondo.cluster.Consistency;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.waiting.Waiting;
import dev.rondo.server.session.Session;

/** Runs blocking commands: the client waits when an attempt finds nothing. */
@FunctionalInterface
public interface Blocking {
  /** Runs a checked command, on its client's event loop. It is answered once, now or later. */
  void run(
      Dispatcher dispatcher,
      Command command,
      Waiting waiting,
      Session session,
      Consistency consistency,
      ReplyTarget target);
}
