package dev.rondo.server.routing;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.routing.peer.ForwardCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.ForwardedErrors;
import dev.rondo.server.routing.peer.TimedAnswers;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Timeline;
import dev.rondo.storage.Stage;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A client's command with what its {@link Attempts} need to run it on any node. */
sealed class RoutedCall permits RoutedBatch, RoutedTransaction {
  private static final byte[] TOO_LONG =
      ("-" + ErrorReplies.TOO_LONG + "\r\n").getBytes(StandardCharsets.US_ASCII);

  /** The key of a call in a {@link LockedBatch}. Used only on the client's event loop. */
  interface Locked {
    BatchLocks.Place place();

    /** See {@link BatchLocks.Lock#since}. */
    long since();

    /** Runs one of two tasks, when it is known whether a retry would keep the client's order. */
    void awaitRetry(boolean mayHaveRun, Runnable retry, Runnable giveUp);
  }

  final Dispatcher dispatcher;
  final Command command;
  final Session session;
  final Consistency consistency;

  private @Nullable ForwardRequest request;
  private boolean isMultiKeyWrite;
  private boolean mayReplyAtCommit;

  /** Null unless the call belongs to a {@link LockedBatch}. */
  @Nullable Locked locked;

  /** Whether an attempt of this write has ended with an unknown outcome. */
  boolean mayHaveRun;

  RoutedCall(Dispatcher dispatcher, Command command, Session session, Consistency consistency) {
    this.dispatcher = dispatcher;
    this.command = command;
    this.session = session;
    this.consistency = consistency;
  }

  /** Classifies a write by its keys, as multi-key and as cross-slot. */
  final void uses(List<Key> keys) {
    isMultiKeyWrite = keys.size() > 1;
    mayReplyAtCommit = isMultiKeyWrite && !runsScripts() && Key.areCrossSlot(keys);
  }

  /** Whether the call writes several keys, and so may wait in the queue of a busy key. */
  final boolean isMultiKeyWrite() {
    return isMultiKeyWrite;
  }

  /** Whether the reply may precede the call's effects; see {@link EffectBarrier}. */
  final boolean mayReplyAtCommit() {
    return mayReplyAtCommit;
  }

  /** Decides where the next attempt runs. */
  Route route(Router router) {
    return router.route(this);
  }

  /** The commands that the call runs. */
  List<Command> commands() {
    return List.of(command);
  }

  /** The keys that the call names. */
  List<Key> keys() {
    return command.keys(session.database());
  }

  List<Key> writtenKeys() {
    return writes() ? command.usedKeys(session.database()) : List.of();
  }

  boolean writes() {
    return command.spec().changesData();
  }

  /**
   * Whether the call may be retried on another node. MIGRATE may not, because it may have sent its
   * keys already. AT makes attempts of its own.
   */
  boolean mayMove() {
    return command.is(CommandFlag.ENDS_TRANSACTION)
        || (command.spec().hasKeys()
            && (writes() || command.is(CommandFlag.READONLY))
            && !command.is(CommandFlag.NEVER_FORWARDED));
  }

  boolean isIdempotent() {
    return command.isIdempotent();
  }

  /** Whether the call may take longer than the request timeout, even without being queued. */
  boolean isLong() {
    return runsScripts()
        || command.is(CommandFlag.MAY_TAKE_LONG)
        || command.is(CommandFlag.NEVER_FORWARDED);
  }

  boolean runsScripts() {
    return command.spec().transactionRunner() != null;
  }

  /**
   * Describes the client to another node. A script's commands are checked where they run, so the
   * caller of a script includes its user's permissions.
   */
  final ForwardRequest.Caller caller() {
    return runsScripts()
        ? ForwardRequest.Caller.withUser(session, consistency)
        : ForwardRequest.Caller.of(session, consistency);
  }

  /** The guard of a retry on this node; see {@link RetryGuard#since}. */
  RetryGuard guard(long since) {
    return new RetryGuard(since, false);
  }

  /**
   * Builds the request that another node receives.
   *
   * @param arguments returns the arguments to send for each command
   */
  ForwardRequest forwarded(Function<Command, byte[][]> arguments) {
    return new ForwardRequest.Command(caller(), arguments.apply(command));
  }

  /** The request with the text of its scripts, made once for all attempts. */
  final ForwardRequest request() {
    if (request == null) {
      request = forwarded(each -> each.spec().forwarded(each.arguments()));
    }
    return request;
  }

  /**
   * Whether the call may be forwarded {@link #byHash}. The call of a client with NOLOOP may not,
   * because the NOLOOP wrapper cannot contain another wrapper.
   */
  final boolean mayOmitScripts() {
    return runsScripts()
        && session.caching().origin() == 0
        && Lists.any(commands(), each -> each.spec().namesScript());
  }

  /** The request without the text of its scripts, which may be far longer than the rest. */
  final ForwardRequest byHash() {
    return new ForwardRequest.ByHash(
        ForwardCodec.encode(forwarded(each -> each.spec().withOwnName(each.arguments()))));
  }

  /** Runs an action for each request of the client that this call answers. */
  void forEachRequest(Consumer<Command> action) {
    action.accept(command);
  }

  final void enter(Stage stage) {
    forEachRequest(request -> request.enter(stage));
  }

  /** Takes what another node has answered. */
  final void received(byte[] bytes, ReplyTarget target) {
    answer(TimedAnswers.decode(bytes, this::spentElsewhere), target);
  }

  private void spentElsewhere(Stage stage, long nanos) {
    forEachRequest(request -> {
      Timeline timeline = request.timeline();
      if (timeline != null) {
        timeline.move(stage, nanos);
      }
    });
  }

  void runHere(ReplyTarget target) {
    runner().runHere(command, session, consistency, target);
  }

  /** The dispatcher that runs the call on this node. */
  final Dispatcher runner() {
    return locked == null ? dispatcher : under(locked.place().lock(), dispatcher, consistency);
  }

  /** The dispatcher for the commands of a batch that has locked their keys. */
  static Dispatcher under(BatchLocks.Id lock, Dispatcher usual, Consistency levels) {
    return usual.on(
        Objects.requireNonNull(usual.keyspace().batchLocks(levels.write())).under(lock));
  }

  /** How many requests of the client this call answers. */
  int requests() {
    return 1;
  }

  /** Encodes a reply in the client's protocol. */
  final byte[] encode(Reply reply) {
    ReplyBuffer buffer = ReplyBuffer.pooled();
    reply.writeTo(new ReplyWriter(buffer, session.respVersion()));
    byte[] encoded = buffer.takeBytes();
    buffer.release();
    return encoded;
  }

  /**
   * Delivers the reply that another node has encoded; an empty one means that nothing was found.
   */
  void answer(byte[] answer, ReplyTarget target) {
    byte[] encoded = ForwardedErrors.replyIn(answer);
    if (Arrays.equals(encoded, TOO_LONG)
        && command.spec().readsSnapshot()
        && !writes()
        && Key.areCrossSlot(keys())) {
      session.connection().execute(() -> runHere(target)); // as without a leader: key by key
      return;
    }
    deliver(
        answer,
        new Reply() {
          @Override
          public void writeTo(ReplyWriter out) {
            if (encoded.length == 0) {
              out.nilArray();
            } else {
              out.encoded(encoded);
            }
            dispatcher.reports().ranElsewhere(command, session, encoded);
          }

          @Override
          public int encodedBytes() {
            return encoded.length;
          }
        },
        target);
  }

  private static void deliver(byte[] answer, Reply reply, ReplyTarget target) {
    CommandException failure = ForwardedErrors.failureIn(answer);
    if (failure != null) {
      target.deliverFailure(failure, reply);
    } else if (answer.length == 0) {
      target.deliverNothing(reply);
    } else {
      target.deliver(reply);
    }
  }

  void refuse(Throwable cause, ReplyTarget target) {
    dispatcher.reports().failedElsewhere(command, session, ErrorReplies.textOf(cause));
    dispatcher.refuse(command, cause, target);
  }
}
