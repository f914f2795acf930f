package dev.rondo.server.routing;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.ErrorReplies;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.command.transactions.QueuedTransaction.Queued;
import dev.rondo.server.command.transactions.QueuedTransaction.Replies;
import dev.rondo.server.text.Numbers;
import dev.rondo.storage.Completion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * An EXEC that is forwarded to the coordinator of its keys. Commands with keys run there. Commands
 * about the connection or this node (PING, CLIENT, TIME) run here afterwards. The replies are
 * combined in the order of the queue.
 */
final class ForwardedTransaction implements Attempts.Task {
  private final RoutedCall call;
  private final Router router;
  private final QueuedTransaction transaction;
  private final Predicate<Queued> isForwarded;
  private final QueuedTransaction forwarded;
  private final byte[] request;
  private final EarlierAttempts earlier;

  ForwardedTransaction(
      RoutedCall call,
      Router router,
      QueuedTransaction transaction,
      ForwardRequest.Caller caller,
      EarlierAttempts earlier) {
    this.call = call;
    this.earlier = earlier;
    this.router = router;
    this.transaction = transaction;
    this.isForwarded = router.forwardedCommands();
    this.forwarded = transaction.with(isForwarded);
    List<byte[][]> queue = new ArrayList<>(forwarded.commands().size());
    for (Queued queued : forwarded.commands()) {
      queue.add(queued.spec().forwarded(queued.arguments()));
    }
    this.request =
        ForwardCodec.encode(new ForwardRequest.Transaction(caller, queue, forwarded.watched()));
  }

  @Override
  public byte[] request() {
    return request;
  }

  @Override
  public EarlierAttempts earlier() {
    return earlier;
  }

  @Override
  public boolean isLong() {
    return true;
  }

  @Override
  public boolean isRepeatable() {
    return transaction.isRepeatable();
  }

  @Override
  public Route route() {
    return router.route(transaction, call.consistency());
  }

  @Override
  public void belongsElsewhere(Route route) {
    if (route instanceof Route.Refuse refuse) {
      call.refuse(refuse.error());
    } else {
      call.session()
          .connection()
          .execute(() -> call.session().with(earlier.attempt(), () -> run(transaction, List.of())));
    }
  }

  @Override
  public void failed(Throwable cause) {
    call.refuse(ErrorReplies.textOf(cause));
  }

  @Override
  public void answered(byte[] bytes) {
    TransactionReply reply;
    try {
      reply = ForwardReplyCodec.decodeTransaction(bytes);
    } catch (MalformedForwardException e) {
      call.refuse("TIMEOUT the reply of another node cannot be decoded: " + e.getMessage());
      return;
    }
    if (reply instanceof TransactionReply.Touched) {
      call.answerExec(ReplyWriter::nilArray);
    } else if (reply instanceof TransactionReply.Failed failed) {
      call.refuse(failed.error());
    } else if (reply instanceof TransactionReply.Done done) {
      complete(done.replies());
    }
  }

  private void complete(List<byte[]> remote) {

    followThere(remote);
    if (remote.size() != forwarded.commands().size()) {
      call.refuse("TIMEOUT another node answered for other commands");
    } else if (remote.size() == transaction.commands().size()) {
      call.answerExec(out -> writeAll(remote, out));
    } else {
      call.session().connection().execute(() -> run(transaction.without(isForwarded), remote));
    }
  }

  /**
   * Reports the commands that the other node ran, and applies each successful SELECT to the
   * client's session.
   */
  private void followThere(List<byte[]> replies) {
    List<Queued> commands = forwarded.commands();
    for (int i = 0; i < Math.min(commands.size(), replies.size()); i++) {
      boolean isDone = replies.get(i).length > 0 && replies.get(i)[0] == '+';
      if (isDone && commands.get(i).spec().name().equals("select")) {
        call.session().database((int) Numbers.parseLong(commands.get(i).arguments()[1]));
      }
      call.dispatcher()
          .ranElsewhere(
              commands.get(i).spec(), commands.get(i).arguments(), call.session(), replies.get(i));
    }
  }

  /** Runs the local commands, and interleaves their replies with those of the other node. */
  private void run(QueuedTransaction here, List<byte[]> remote) {
    here.run(
        call.dispatcher(),
        call.session(),
        call.dispatcher().keyspace(),
        call.consistency(),
        new Completion<>() {
          @Override
          public void success(Optional<Replies> replies) {
            if (replies.isEmpty()) {
              call.answerExec(ReplyWriter::nilArray);
            } else {
              List<byte[]> all = merged(here, split(replies.get()), remote);
              call.answerExec(out -> writeAll(all, out));
            }
          }

          @Override
          public void failure(Throwable cause) {
            call.refuse(ErrorReplies.textOf(cause));
          }
        });
  }

  private static List<byte[]> split(Replies replies) {
    byte[] bytes = replies.buffer().takeBytes();
    List<byte[]> each = new ArrayList<>(replies.lengths().size());
    int at = 0;
    for (long length : replies.lengths()) {
      each.add(Arrays.copyOfRange(bytes, at, at + (int) length));
      at += (int) length;
    }
    return each;
  }

  private List<byte[]> merged(QueuedTransaction here, List<byte[]> local, List<byte[]> remote) {
    if (here == transaction) {
      return local;
    }
    var fromHere = local.iterator();
    var fromThere = remote.iterator();
    return transaction.commands().stream()
        .map(queued -> isForwarded.test(queued) ? fromThere.next() : fromHere.next())
        .toList();
  }

  private static void writeAll(List<byte[]> replies, ReplyWriter out) {
    out.array(replies.size());
    replies.forEach(out::encoded);
  }
}
