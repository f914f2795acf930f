package dev.rondo.server.routing;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.OtherAttempt;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandFlag;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Dispatcher;
import dev.rondo.server.command.Reply;
import dev.rondo.server.command.ReplyTarget;
import dev.rondo.server.session.Session;
import org.jspecify.annotations.Nullable;

/** A client's command that the routing took over. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record RoutedCall(
    Dispatcher dispatcher,
    CommandSpec spec,
    byte[][] arguments,
    Session session,
    Consistency consistency,
    ReplyTarget target) {
  private static final String END_OF_LINE = "\r\n";

  ForwardRequest.Caller caller() {
    return ForwardRequest.Caller.of(session, consistency);
  }

  /** The caller with its permissions, because a script's commands are checked where they run. */
  ForwardRequest.Caller callerOfScripts() {
    return ForwardRequest.Caller.withUser(session, consistency);
  }

  /** Delivers a reply that another node encoded. */
  void answer(byte[] encoded) {
    Reply reply =
        out -> {
          if (encoded.length == 0) {
            out.nilArray();
          } else {
            out.encoded(encoded);
          }
          if (!spec.is(CommandFlag.EVERYWHERE)) {
            dispatcher.ranElsewhere(spec, arguments, session, encoded);
          }
        };
    if (encoded.length == 0) {
      target.deliverNothing(reply);
    } else if (encoded[0] == '-') {
      String line = Bytes.text(encoded);
      target.deliverFailure(
          new CommandException(line.substring(1, line.length() - END_OF_LINE.length())), reply);
    } else {
      target.deliver(reply);
    }
  }

  /** Delivers the reply of a forwarded EXEC. */
  void answerExec(Reply reply) {
    dispatcher.ranElsewhere(spec, arguments, session, new byte[0]);
    target.deliver(reply);
  }

  void refuse(String error) {
    dispatcher.refuse(spec, error, target);
  }

  /**
   * Runs it here after all, on the event loop of its client.
   *
   * @param otherAttempt see {@link Session#otherAttempt}
   */
  void runHere(@Nullable OtherAttempt otherAttempt) {
    session.connection().execute(() -> session.with(otherAttempt, this::run));
  }

  private void run() {
    dispatcher.run(spec, arguments, session, dispatcher.keyspace(), consistency, target);
  }
}
