package dev.rondo.server.command.dispatch;

import dev.rondo.cluster.data.keyspace.Consistency;
import dev.rondo.server.command.replies.FailureKind;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.replies.StreamTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.session.Session;
import org.jspecify.annotations.Nullable;

/**
 * Retries a read of a READONLY connection on one replica if it fails without a majority. The usual
 * level is tried first, because it waits for replicas that were live until a moment ago: a node
 * that was paused suspects all others, and its own copy is old.
 */
record StaleRead(
    Dispatcher dispatcher,
    CommandRouting routing,
    Command command,
    Session session,
    Consistency usual,
    Consistency lower,
    ReplyTarget client)
    implements ReplyTarget {

  /** The levels for a blocking read, which may wait for a long time and is not retried here. */
  Consistency possibleNow() {
    return missesMajority() ? lower : usual;
  }

  private boolean missesMajority() {
    return routing.missesMajority(command.keys(session.database()), usual.read());
  }

  @Override
  public void deliverFailure(Throwable cause, Reply reply) {
    FailureKind kind = FailureKind.of(cause);
    if ((kind == FailureKind.UNAVAILABLE || kind == FailureKind.TIMEOUT) && missesMajority()) {
      session.connection().executeLater(() -> dispatcher.route(command, session, lower, client));
    } else {
      client.deliverFailure(cause, reply);
    }
  }

  @Override
  public void deliver(Reply reply) {
    client.deliver(reply);
  }

  @Override
  public boolean isOverdue() {
    return client.isOverdue();
  }

  @Override
  public boolean writesAtOnce() {
    return client.writesAtOnce();
  }

  @Override
  public void deliverNothing(Reply reply) {
    client.deliverNothing(reply);
  }

  @Override
  public @Nullable StreamTarget stream() {
    return client.stream();
  }
}
