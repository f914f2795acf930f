package dev.rondo.server.routing;

import dev.rondo.cluster.Completions;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.session.WatchedKeys;
import dev.rondo.storage.key.Key;
import java.util.List;

/**
 * Several scripts of one client as one transaction; see {@link ScriptPipelines}. It runs where the
 * first would.
 */
final class RoutedScripts extends RoutedCall {
  /** The reply of each script. */
  record Replies(List<byte[]> encoded) implements Reply {
    Reply of(int script) {
      return out -> out.encoded(encoded.get(script));
    }

    @Override
    public void writeTo(ReplyWriter out) {
      encoded.forEach(out::encoded);
    }
  }

  private final List<Command> scripts;

  /**
   * @param scripts have passed the dispatcher's checks
   */
  RoutedScripts(RoutedCall first, List<Command> scripts) {
    super(first.dispatcher, first.command, first.session, first.consistency);
    this.scripts = scripts;
  }

  @Override
  List<Key> keys() {
    return scripts.stream().flatMap(each -> each.keys(session.database()).stream()).toList();
  }

  @Override
  ForwardRequest forwarded() {
    List<byte[][]> commands =
        scripts.stream().map(each -> each.spec().forwarded(each.arguments())).toList();
    return new ForwardRequest.Transaction(caller(), commands, WatchedKeys.NONE);
  }

  @Override
  void runHere(ReplyTarget target) {
    List<QueuedTransaction.Queued> queue =
        scripts.stream().map(each -> new QueuedTransaction.Queued(each, null)).toList();
    new QueuedTransaction(session.database(), queue, WatchedKeys.NONE)
        .run(
            dispatcher,
            session,
            dispatcher.keyspace(),
            consistency,
            Completions.of(
                replies -> target.deliver(new Replies(replies.orElseThrow().split())),
                cause -> refuse(cause, target)));
  }

  @Override
  void answer(byte[] encoded, ReplyTarget target) {
    TransactionReply reply = TransactionReply.decode(encoded);
    if (reply instanceof TransactionReply.Done done && done.replies().size() == scripts.size()) {
      for (int i = 0; i < scripts.size(); i++) {
        dispatcher.reports().ranElsewhere(scripts.get(i), session, done.replies().get(i));
      }
      target.deliver(new Replies(done.replies()));
    } else {
      String error =
          reply instanceof TransactionReply.Failed failed
              ? failed.error()
              : "TIMEOUT another node answered for other commands";
      refuse(new CommandException(error), target);
    }
  }
}
