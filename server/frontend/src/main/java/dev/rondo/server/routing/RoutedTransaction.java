package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.dispatch.DataLimit;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.scripting.runtime.QueuedScripts;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.transactions.ExecCommand;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.command.transactions.QueuedTransaction.Queued;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.TransactionReply;
import dev.rondo.server.session.TransactionState;
import dev.rondo.server.session.WatchedKeys;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.Stage;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An EXEC in a cluster. If it is forwarded, the commands with keys run on their coordinator, and so
 * does PUBLISH, so that messages have the order of the commits. Commands about the connection or
 * the server (PING, CLIENT, TIME) run here afterwards. If the EXEC is not forwarded, they do so
 * only if one of them describes connections, or has to wait for other nodes. The replies are
 * combined in the order of the queue.
 */
final class RoutedTransaction extends RoutedCall {

  private final QueuedTransaction transaction;
  private final Predicate<Queued> isForwarded;

  /** Whether the last attempt was routed as a {@link FlushTransaction}. */
  private boolean onlyFlushes;

  /** Whether all nodes can read when an absent key was watched. */
  private boolean datesAbsences;

  /**
   * @param queue the commands of a MULTI
   * @param isForwarded chooses the commands that run on the coordinator
   */
  RoutedTransaction(RoutedCall exec, TransactionState queue, Predicate<Queued> isForwarded) {
    super(exec.dispatcher, exec.command, exec.session, exec.consistency);

    this.transaction =
        QueuedScripts.resolved(
            QueuedTransaction.of(dispatcher.table(), session, queue.queue()), dispatcher.table());
    this.isForwarded = isForwarded;
  }

  @Override
  List<Key> writtenKeys() {
    return transaction.writtenKeys();
  }

  @Override
  Route route(Router router) {
    datesAbsences = router.has(Feature.DATED_WATCHES);
    onlyFlushes = FlushTransaction.is(transaction);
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
    WatchedKeys watched = transaction.watched();
    return new ForwardRequest.Transaction(
        caller(), Lists.map(remote(), arguments), datesAbsences ? watched : watched.undated());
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
    enter(Stage.EXECUTION);
    if (onlyFlushes) {
      new FlushTransaction(this)
          .run(
              transaction,
              Completions.of(
                  replies -> runOthers(FlushTransaction::includes, replies, target),
                  cause -> refuse(cause, target)));
    } else if (transaction.has(CommandFlag.DENYOOM) && dispatcher.checks().refusesData(session)) {
      dispatcher.refuse(
          command, CommandException.refusal(ErrorReplies.execAbort(DataLimit.REFUSAL)), target);
    } else if (transaction.has(CommandFlag.EVERYWHERE)) {
      runInParts(isForwarded.or(queued -> queued.spec().is(CommandFlag.READONLY)), target);
    } else if (transaction.has(CommandFlag.ABOUT_CONNECTIONS)) {
      runInParts(queued -> !queued.spec().is(CommandFlag.ABOUT_CONNECTIONS), target);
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

  private void runInParts(Predicate<Queued> isFirst, ReplyTarget target) {
    transaction
        .only(isFirst)
        .run(
            dispatcher,
            session,
            dispatcher.keyspace(),
            consistency,
            Completions.staged(
                this::enter,
                Completions.of(
                    first ->
                        first.ifPresentOrElse(
                            replies -> runOthers(isFirst, replies.split(), target),
                            () -> deliver(ReplyWriter::nilArray, target)),
                    cause -> refuse(cause, target))));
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

    for (int i = 0; i < commands.size(); i++) {
      dispatcher.reports().ranElsewhere(commands.get(i), session, replies.get(i));
    }
    runOthers(isForwarded, replies, target);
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
    List<byte[]> later = new ArrayList<>();
    Loop.forEach(
        transaction.without(hasRun).splitAround(RoutedTransaction::asksOtherNodes),
        1,
        (part, ended) -> session.connection().execute(() -> runPart(part, later, ended)),
        Completions.of(
            _ -> deliver(hasRun, later, replies, target),
            // the first part has been committed
            cause ->
                refuse(
                    new CommandException(ErrorReplies.textOf(cause), WriteOutcome.UNKNOWN),
                    target)));
  }

  private static boolean asksOtherNodes(Queued queued) {
    return queued.denial() == null && queued.spec().is(CommandFlag.EVERYWHERE);
  }

  /** A command that asks other nodes runs outside a transaction, in which it could not wait. */
  private void runPart(QueuedTransaction part, List<byte[]> replies, Completion<Done> done) {
    Queued first = part.queue().getFirst();
    if (!asksOtherNodes(first)) {
      part.run(
          dispatcher,
          session,
          dispatcher.keyspace(),
          consistency,
          Completions.then(
              done,
              ran -> {
                replies.addAll(ran.orElseThrow().split());
                done.success(Done.DONE);
              }));
      return;
    }
    session.multi().executing(transaction.queue().size(), transaction.bytes());
    dispatcher.run(
        first.command(),
        session,
        dispatcher.keyspace(),
        consistency,
        reply ->
            session
                .connection()
                .execute(() -> {
                  replies.add(encode(reply));
                  session.multi().transactionChanged();
                  done.success(Done.DONE);
                }));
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
