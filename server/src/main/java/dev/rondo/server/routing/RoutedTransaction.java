package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.async.Completions;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.dispatch.DataLimit;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.transactions.ExecCommand;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.command.transactions.QueuedTransaction.Queued;
import dev.rondo.server.command.transactions.QueuedTransaction.Replies;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.TransactionReply;
import dev.rondo.server.session.TransactionState;
import dev.rondo.storage.Completion;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An EXEC in a cluster. If it is forwarded, the commands with keys run on their coordinator, and so
 * does PUBLISH, so that messages have the order of the commits. Commands about the connection or
 * this node (PING, CLIENT, TIME) run here afterwards. If the EXEC is not forwarded, only the
 * commands that describe connections, such as CLIENT LIST, run afterwards. The replies are combined
 * in the order of the queue.
 */
final class RoutedTransaction extends RoutedCall {

  private final QueuedTransaction transaction;
  private final Predicate<Queued> isForwarded;

  /** Whether the last attempt was routed as a {@link FlushTransaction}. */
  private boolean onlyFlushes;

  /**
   * @param queue the commands of a MULTI
   * @param isForwarded chooses the commands that run on the coordinator
   */
  RoutedTransaction(RoutedCall exec, TransactionState queue, Predicate<Queued> isForwarded) {
    super(exec.dispatcher, exec.command, exec.session, exec.consistency);

    this.transaction = QueuedTransaction.of(dispatcher.table(), session, queue.queue());
    this.isForwarded = isForwarded;
  }

  @Override
  List<Key> writtenKeys() {
    return transaction.writtenKeys();
  }

  @Override
  Route route(Router router) {
    onlyFlushes = router.onlyFlushes(transaction);
    return onlyFlushes ? Route.HERE : router.route(transaction, consistency);
  }

  @Override
  List<Command> commands() {
    return transaction.commands();
  }

  @Override
  List<Key> keys() {
    return List.copyOf(transaction.keys());
  }

  @Override
  boolean writes() {
    return transaction.changesData();
  }

  @Override
  boolean isIdempotent() {
    return transaction.isIdempotent();
  }

  @Override
  boolean isLong() {
    return true;
  }

  @Override
  boolean runsScripts() {
    return transaction.runsScripts();
  }

  @Override
  ForwardRequest forwarded(Function<Command, byte[][]> arguments) {
    return new ForwardRequest.Transaction(
        caller(), Lists.map(remote(), arguments), transaction.watched());
  }

  private List<Command> remote() {
    List<Command> remote = new ArrayList<>();
    for (Queued queued : transaction.queue()) {
      if (isForwarded.test(queued)) {
        remote.add(queued.command());
      }
    }
    return remote;
  }

  @Override
  void runHere(ReplyTarget target) {
    if (onlyFlushes) {
      new FlushTransaction(this)
          .run(
              transaction,
              Completions.of(
                  replies -> runOthers(FlushTransaction::includes, replies, target),
                  cause -> refuse(cause, target)));
    } else if (transaction.has(CommandFlag.ABOUT_CONNECTIONS)) {
      runInParts(target);
    } else if (transaction.has(CommandFlag.DENYOOM) && dispatcher.checks().refusesData(session)) {
      dispatcher.refuse(
          command, new CommandException(ErrorReplies.execAbort(DataLimit.REFUSAL)), target);
    } else {
      Invocation call =
          new Invocation(dispatcher, command, session, dispatcher.keyspace(), consistency, target);
      try {
        ExecCommand.run(call, transaction);
      } catch (RuntimeException e) {
        call.fail(e);
      }
    }
  }

  private static boolean runsInTransaction(Queued queued) {
    return !queued.spec().is(CommandFlag.ABOUT_CONNECTIONS);
  }

  private void runInParts(ReplyTarget target) {
    Predicate<Queued> isFirst = RoutedTransaction::runsInTransaction;
    transaction
        .only(isFirst)
        .run(
            dispatcher,
            session,
            dispatcher.keyspace(),
            consistency,
            Completions.of(
                first ->
                    first.ifPresentOrElse(
                        replies -> runOthers(isFirst, replies.split(), target),
                        () -> deliver(ReplyWriter::nilArray, target)),
                cause -> refuse(cause, target)));
  }

  @Override
  void answer(byte[] encoded, ReplyTarget target) {
    TransactionReply reply = TransactionReply.decode(encoded);
    switch (reply) {
      case TransactionReply.Done(var replies) -> complete(replies, target);
      case TransactionReply.Failed(var error) -> refuse(error, target);
      case TransactionReply.Touched _ -> deliver(ReplyWriter::nilArray, target);
    }
  }

  private void complete(List<byte[]> replies, ReplyTarget target) {
    List<Command> commands = remote();
    if (replies.size() != commands.size()) {
      refuse(ClusterException.timeout("another node answered for other commands"), target);
      return;
    }
    List<byte[]> own = new ArrayList<>(replies.size());
    for (int i = 0; i < commands.size(); i++) {
      Command each = commands.get(i);
      dispatcher.reports().ranElsewhere(each, session, replies.get(i));
      own.add(each.spec().publishes() ? receiversHere(each) : replies.get(i));
    }
    runOthers(isForwarded, own, target);
  }

  /** The reply to PUBLISH: the subscribers on the client's node, wherever the command ran. */
  private static byte[] receiversHere(Command publish) {
    return Bytes.of(":" + publish.spec().receivers(publish.arguments()) + "\r\n");
  }

  /**
   * Runs the remaining commands on this node, and delivers all replies in queue order.
   *
   * @param hasRun selects the commands that have run already, and produced {@code replies}
   */
  private void runOthers(Predicate<Queued> hasRun, List<byte[]> replies, ReplyTarget target) {
    if (replies.size() == transaction.queue().size()) {
      deliver(hasRun, List.of(), replies, target);
      return;
    }
    Completion<Optional<Replies>> done =
        Completions.of(
            local -> deliver(hasRun, local.orElseThrow().split(), replies, target),
            // the first part has been committed
            cause ->
                refuse(
                    new CommandException(ErrorReplies.textOf(cause), WriteOutcome.UNKNOWN),
                    target));
    session
        .connection()
        .execute(() ->
            transaction
                .without(hasRun)
                .run(dispatcher, session, dispatcher.keyspace(), consistency, done));
  }

  private void deliver(
      Predicate<Queued> isFirst, List<byte[]> later, List<byte[]> first, ReplyTarget target) {
    deliver(
        out -> {
          Iterator<byte[]> ofFirst = first.iterator();
          Iterator<byte[]> ofLater = later.iterator();
          out.array(transaction.queue().size());
          transaction
              .queue()
              .forEach(queued -> out.encoded((isFirst.test(queued) ? ofFirst : ofLater).next()));
        },
        target);
  }

  private void deliver(Reply reply, ReplyTarget target) {
    dispatcher.reports().ranElsewhere(command, session, new byte[0]);
    target.deliver(reply);
  }
}
