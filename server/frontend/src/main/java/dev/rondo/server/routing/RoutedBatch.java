package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.upgrade.KeptFor;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.dispatch.Batching;
import dev.rondo.server.command.dispatch.CheckedCommand;
import dev.rondo.server.command.dispatch.DataLimit;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.command.transactions.QueuedTransaction.Queued;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.TransactionReply;
import dev.rondo.server.session.TransactionState;
import dev.rondo.storage.Stage;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;

/** Consecutive commands of one client as one transaction; see {@link Batches}. */
final class RoutedBatch extends RoutedCall {
  /**
   * Limits the replies of a batch. Longer replies come from commands that run alone, which wait for
   * the client to read.
   */
  static final long MAX_REPLY_BYTES = 1 << 20;

  /** The reply of each command that has run. */
  private record Replies(List<byte[]> encoded) implements Reply {
    @Override
    public void writeTo(ReplyWriter out) {
      encoded.forEach(out::encoded);
    }
  }

  private final List<CheckedCommand> members;
  private final QueuedTransaction transaction;
  private final List<Key> keys;

  @KeptFor(version = 12)
  private final boolean checksReads;

  /**
   * @param checksReads whether every leaseholder checks the reads of a batch that is retried
   */
  RoutedBatch(List<CheckedCommand> members, boolean checksReads) {
    super(
        members.getFirst().dispatcher(),
        members.getFirst().command(),
        members.getFirst().session(),
        members.getFirst().consistency());
    this.members = members;
    this.checksReads = checksReads;
    this.transaction =
        QueuedTransaction.ofBatch(session.database(), Lists.map(members, CheckedCommand::commands));
    this.keys = List.copyOf(transaction.keys());
    if (writes()) {
      uses(keys);
    }
  }

  @Override
  Route route(Router router) {
    return router.route(this);
  }

  @Override
  List<Command> commands() {
    return transaction.commands();
  }

  @Override
  void forEachRequest(Consumer<Command> action) {
    members.forEach(member -> action.accept(member.command()));
  }

  @Override
  int requests() {
    return members.size();
  }

  @Override
  List<Key> keys() {
    return keys;
  }

  @Override
  boolean writes() {
    return transaction.changesData();
  }

  @Override
  boolean isIdempotent() {
    return transaction.isIdempotent() && (checksReads || !transaction.readsAndWrites());
  }

  @Override
  boolean runsScripts() {
    return transaction.runsScripts();
  }

  @Override
  RetryGuard guard(long since) {
    return super.guard(since).ofBatch();
  }

  @Override
  ForwardRequest forwarded(Function<Command, byte[][]> arguments) {
    return new ForwardRequest.DivisibleBatch(
        caller(), Lists.map(members, member -> Lists.map(member.commands(), arguments)));
  }

  @Override
  void runHere(ReplyTarget target) {
    if (transaction.has(CommandFlag.DENYOOM) && dispatcher.checks().refusesData(session)) {
      refuse(CommandException.refusal(ErrorReplies.execAbort(DataLimit.REFUSAL)), target);
      return;
    }
    enter(Stage.EXECUTION);
    Dispatcher runner = runner();
    transaction.run(
        runner,
        session,
        runner.keyspace(),
        consistency,
        MAX_REPLY_BYTES,
        Completions.staged(
            this::enter,
            Completions.of(
                replies -> target.deliver(new Replies(replies.orElseThrow().split())),
                cause -> refuse(cause, target))));
  }

  @Override
  void answer(byte[] encoded, ReplyTarget target) {
    TransactionReply reply = TransactionReply.decode(encoded);
    List<Queued> commands = transaction.queue();
    switch (reply) {
      case TransactionReply.Done(var replies) when transaction.mayEndAfter(replies.size()) -> {
        for (int i = 0; i < replies.size(); i++) {
          dispatcher.reports().ranElsewhere(commands.get(i).command(), session, replies.get(i));
        }
        target.deliver(new Replies(replies));
      }
      case TransactionReply.Failed(var error) -> refuse(error, target);
      case TransactionReply.Touched _, TransactionReply.Done _ ->
          refuse(ClusterException.timeout("another node answered for other commands"), target);
    }
  }

  /** Fails an attempt without reporting it: the statistics count only errors that clients get. */
  @Override
  void refuse(Throwable cause, ReplyTarget target) {
    target.deliverFailure(cause, out -> out.error(ErrorReplies.textOf(cause)));
  }

  /** Returns the target for the outcome of the last attempt; see {@link Batching#run}. */
  ReplyTarget target(IntConsumer requeue) {
    return new ReplyTarget() {
      @Override
      public boolean isOverdue() {
        return members.getFirst().target().isOverdue();
      }

      @Override
      public void deliver(Reply reply) {
        session.connection().execute(() -> answerEach(((Replies) reply).encoded(), requeue));
      }

      @Override
      public void deliverFailure(Throwable cause, Reply reply) {
        // if a large command has blocked the batch, each member alone would wait as long again
        boolean runsEach =
            (!writes() || WriteOutcome.of(cause) == WriteOutcome.NOT_APPLIED)
                && !(cause instanceof LargeCommandException);
        session
            .connection()
            .execute(
                runsEach ? () -> requeue.accept(0) : () -> refuseEach(ErrorReplies.replyOf(cause)));
      }
    };
  }

  private void answerEach(List<byte[]> replies, IntConsumer requeue) {
    int ran = 0;
    for (int left = replies.size(); ran < members.size() && left >= sizeOf(members.get(ran)); ) {
      left -= sizeOf(members.get(ran++));
    }
    if (ran < members.size()) {
      // requeue first, or the last reply would let later commands overtake the rest
      requeue.accept(ran);
    }
    int next = 0;
    for (CheckedCommand member : members.subList(0, ran)) {
      TransactionState multi = member.transaction();
      int count = sizeOf(member);
      List<byte[]> own = replies.subList(next, next + count);
      next += count;
      member
          .target()
          .deliver(out -> {
            if (multi != null) {
              dispatcher.reports().ranElsewhere(member.command(), session, new byte[0]);
              out.array(count);
            }
            own.forEach(out::encoded);
          });
    }
  }

  private static int sizeOf(CheckedCommand member) {
    TransactionState multi = member.transaction();
    return multi == null ? 1 : multi.size();
  }

  private void refuseEach(CommandException error) {
    for (CheckedCommand member : members) {
      dispatcher.reports().failedElsewhere(member.command(), session, error.reply());
      dispatcher.refuse(member.command(), error, member.target());
    }
  }
}
