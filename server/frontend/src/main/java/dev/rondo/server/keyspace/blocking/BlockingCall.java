package dev.rondo.server.keyspace.blocking;

import dev.rondo.cluster.Consistency;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.acl.AccessLog.Context;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.access.Denial;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.waiting.Waiting;
import dev.rondo.server.session.Session;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's blocking command that has passed the dispatcher's checks. It may be attempted
 * repeatedly, is routed again for each attempt, and is answered once.
 */
final class BlockingCall {
  private static final String UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";

  private final Dispatcher dispatcher;
  private final Command command;
  private final Waiting waiting;
  private final Session session;
  private final Consistency consistency;
  private final ReplyTarget target;
  private final List<Key> keys;
  private final List<Command> parts;

  BlockingCall(
      Dispatcher dispatcher,
      Command command,
      Waiting waiting,
      Session session,
      Consistency consistency,
      ReplyTarget target) {
    this.dispatcher = dispatcher;
    this.command = command;
    this.waiting = waiting;
    this.session = session;
    this.consistency = consistency;
    this.target = target;
    this.keys =
        command.spec().keyUses(command.arguments()).stream()
            .filter(use -> use.flags().contains("access"))
            .map(use -> command.key(session.database(), use.position()))
            .distinct()
            .toList();
    this.parts =
        new ArrayList<>(
            dispatcher.routes() ? BlockingParts.of(command, waiting) : List.of(command));
  }

  Session session() {
    return session;
  }

  /** The keys that the client waits for. */
  List<Key> keys() {
    return keys;
  }

  /** The type of value that the client waits for. */
  DataType type() {
    return waiting.type();
  }

  /** The queue in which the client waits, see {@link Waiting#line}. */
  @Nullable String line() {
    return waiting.line(command.arguments());
  }

  /** Whether the client also retries when a key no longer holds that type. */
  boolean triesAfterTypeChange() {
    return waiting.triesAfterTypeChange();
  }

  /** The timeout in milliseconds; 0 for none. Call only after an attempt found no data. */
  long timeoutMillis() {
    return waiting.timeoutMillis(command.arguments());
  }

  /**
   * Makes one attempt, on the client's event loop. If the keys of a pop have no common coordinator,
   * its {@link BlockingParts} are tried in turn, each atomically, so no two clients take the same
   * element. Permissions are checked again, because the user may have lost one while the client
   * waited.
   */
  void attempt(ReplyTarget outcome) {
    target.attemptBegins();
    Denial denial = AccessControl.denial(session.access().account(), command);
    if (denial == null) {
      attemptFrom(0, outcome);
    } else {
      dispatcher.checks().access().refused(session, denial, Context.TOPLEVEL);
      dispatcher.refuse(command, CommandException.refusal(denial.reply()), outcome);
    }
  }

  private void attemptFrom(int part, ReplyTarget outcome) {
    dispatcher.route(
        parts.get(part).timedBy(command.timeline()),
        session,
        consistency,
        new PartOutcome(part, outcome));
  }

  /** Continues with the next part when one found nothing. */
  private final class PartOutcome implements ReplyTarget {
    private final int part;
    private final ReplyTarget outcome;

    PartOutcome(int part, ReplyTarget outcome) {
      this.part = part;
      this.outcome = outcome;
    }

    @Override
    public void deliver(Reply reply) {
      outcome.deliver(reply);
    }

    @Override
    public void deliverFailure(Throwable cause, Reply reply) {
      outcome.deliverFailure(cause, reply);
    }

    @Override
    public void deliverNothing(Reply reply) {
      if (part + 1 == parts.size()) {
        command.waitsOnPurpose();
        outcome.deliverNothing(reply);
      } else {
        session.connection().executeLater(() -> attemptFrom(part + 1, outcome));
      }
    }

    /** Attempts run sequentially, so the next one sees the updated arguments. */
    @Override
    public void deliverNothing(byte[][] again, Reply reply) {
      parts.set(part, new Command(command.spec(), again));
      deliverNothing(reply);
    }
  }

  /** Answers with what an attempt found. */
  void answer(Reply reply) {
    target.deliver(reply);
  }

  /** Replies with the error for a failure. */
  void fail(Throwable failure) {
    invocation().fail(failure);
  }

  /** Sends the timeout reply. */
  void answerNothing() {
    invocation().reply(ReplyWriter::nilArray);
  }

  /** Sends the error of CLIENT UNBLOCK. */
  void answerUnblocked() {
    fail(CommandException.refusal(UNBLOCKED));
  }

  private Invocation invocation() {
    return new Invocation(dispatcher, command, session, dispatcher.keyspace(), consistency, target);
  }
}
