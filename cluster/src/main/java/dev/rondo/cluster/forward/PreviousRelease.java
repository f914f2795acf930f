package dev.rondo.cluster.forward;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.OtherAttempt;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.transport.Message;
import dev.rondo.storage.Completion;
import java.util.function.LongSupplier;

/**
 * Translates for the nodes of protocol version 7. They get and send single commands, have no status
 * for a moved slot or a long reply, and follow no redirection.
 *
 * @param timeoutMillis the usual timeout of requests
 */
record PreviousRelease(ClusterState state, PeerForwarder forwarder, int timeoutMillis) {
  /** The message for a batch of one command. */
  static Message.Forward asSent(Message.ForwardBatch batch, long epoch) {
    return new Message.Forward(
        batch.id(), epoch, batch.sentMillis(), batch.timeoutMillis(), batch.commands().get(0));
  }

  /**
   * A completion that passes a single command on if its slot has moved, and translates failures.
   */
  Completion<byte[]> answering(
      NodeId from, Message.Forward request, LongSupplier lateMillis, Completion<byte[]> done) {
    Completion<byte[]> translating =
        Completions.of(
            done::success, cause -> done.failure(state.isUpgraded(from) ? cause : asSent(cause)));
    return Completions.orElseOn(
        MovedException.class,
        translating,
        moved -> {
          // a member that is not known yet may be sending a claim, which must not be passed on
          int left =
              state.isUpgraded(from) || state.addressOf(from) == null
                  ? 0
                  : millisToPassOn(request, lateMillis.getAsLong(), timeoutMillis);
          if (left > 0 && state.isLive(moved.coordinator())) {
            forwarder.passOn(
                moved.coordinator(), request.command(), request.sentMillis(), left, translating);
          } else {
            translating.failure(moved);
          }
        });
  }

  /** The failure as such a node knows it: by its kind and its text. */
  static Throwable asSent(Throwable cause) {
    return cause instanceof MovedException || cause instanceof TooLongException
        ? ClusterException.unavailable(String.valueOf(cause.getMessage()))
        : cause;
  }

  /**
   * The failure that a node means by a text. Any node sends that text to one whose version it does
   * not know yet.
   */
  static ClusterException asReceived(ClusterException cause) {
    return TooLongException.TEXT.equals(cause.getMessage()) ? new TooLongException() : cause;
  }

  /**
   * The time that a command of such a node has left if this node passes it on to its coordinator; 0
   * if it is refused instead.
   *
   * @param lateMillis how long ago it was sent
   * @param timeoutMillis the usual timeout of requests
   */
  static int millisToPassOn(Message.Forward forward, long lateMillis, int timeoutMillis) {
    // Each hop takes an eighth of the time, which ends loops. The rest is enough to wait for a
    // lease.
    int left = forward.timeoutMillis() - forward.timeoutMillis() / 8;
    // The sender may have repeated a late command, and a third node cannot measure that delay on a
    // new connection. If the sender still waits, it sends the command again.
    return left >= timeoutMillis * 2L / 3 && lateMillis < OtherAttempt.LATE_MILLIS ? left : 0;
  }
}
