package dev.rondo.server.command.transactions;

import dev.rondo.cluster.async.Completions;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TransactionState;
import java.util.Optional;

/** EXEC: runs what is queued on the keyspace of the call; see {@link QueuedTransaction}. */
public final class ExecCommand {
  private ExecCommand() {}

  static void exec(Invocation call) {
    Session session = call.session();
    TransactionState state = session.multi().transaction();
    if (state == null) {
      throw CommandException.refusal("ERR EXEC without MULTI");
    }
    if (state.isAborted()) {
      session.multi().unwatch();
      QueuedTransaction.end(session);
      throw CommandException.refusal("EXECABORT Transaction discarded because of previous errors.");
    }
    QueuedTransaction transaction =
        QueuedTransaction.of(call.context().table(), session, state.queue());
    QueuedTransaction.end(session);
    run(call, transaction);
  }

  /** Runs a transaction whose MULTI has ended, and replies. */
  public static void run(Invocation call, QueuedTransaction transaction) {
    transaction.run(
        call.context(),
        call.session(),
        call.keyspace(),
        call.consistency(),
        Completions.after(transaction.watched()::release, call.answering(ExecCommand::answer)));
  }

  private static void answer(Optional<QueuedTransaction.Replies> replies, ReplyWriter out) {
    if (replies.isEmpty()) {
      out.nilArray();
    } else {
      ReplyBuffer buffer = replies.get().buffer();
      try {
        out.array(replies.get().lengths().size());
        out.buffer().appendAll(buffer);
      } finally {
        buffer.release();
      }
    }
  }
}
