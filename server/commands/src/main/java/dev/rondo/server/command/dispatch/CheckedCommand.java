package dev.rondo.server.command.dispatch;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Lists;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TransactionState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command that has passed the dispatcher's checks, and waits for earlier ones of its client.
 *
 * @param transaction what an EXEC runs; null for other commands. The client may have begun its next
 *     MULTI by then
 * @param commands the command itself, or for an EXEC the commands of its transaction
 */
public record CheckedCommand(
    Dispatcher dispatcher,
    Command command,
    @Nullable TransactionState transaction,
    Session session,
    Consistency consistency,
    ReplyTarget target,
    List<Command> commands) {
  public CheckedCommand(
      Dispatcher dispatcher,
      Command command,
      @Nullable TransactionState transaction,
      Session session,
      Consistency consistency,
      ReplyTarget target) {
    this(
        dispatcher,
        command,
        transaction,
        session,
        consistency,
        target,
        transaction == null
            ? List.of(command)
            : Lists.map(transaction.queue(), dispatcher.table()::command));
  }

  public CheckedCommand replyingTo(ReplyTarget other) {
    return new CheckedCommand(
        dispatcher, command, transaction, session, consistency, other, commands);
  }

  /** Whether {@code CLIENT PAUSE WRITE} holds the command back. */
  public boolean mayWrite() {
    return transaction == null ? command.mayWrite() : transaction.writes();
  }
}
