package dev.rondo.server.edge.net;

import dev.rondo.cluster.network.netty.LoopAffinity;

/**
 * Moves a client to another event loop without reordering its commands. Each loop has its own links
 * to the other nodes, so a command from the new loop could overtake one from the old loop.
 *
 * <p>Therefore no request starts until the open ones are answered. A client that always has open
 * requests loses one round trip. Used only on the connection's event loop.
 */
final class ConnectionMover {
  private enum Phase {
    STAYING,

    /** Open requests are awaited. */
    DRAINING,

    /** The channel is between two loops. */
    LEAVING
  }

  private final Connection connection;

  private final LoopAffinity affinity;
  private final ReplyQueue replies;
  private final ReplySender sender;

  private Phase phase = Phase.STAYING;

  ConnectionMover(
      Connection connection, LoopAffinity affinity, ReplyQueue replies, ReplySender sender) {
    this.connection = connection;

    this.affinity = affinity;
    this.replies = replies;
    this.sender = sender;
  }

  /** Whether new requests must wait for the end of a move. */
  boolean holdsRequests() {
    return phase != Phase.STAYING;
  }

  /** Replies were given to the socket. The caller must then resume the requests that may run. */
  void repliesSent() {
    if (phase == Phase.STAYING && affinity.isDueToMove()) {
      phase = Phase.DRAINING;
    }
    if (phase != Phase.DRAINING) {
      return;
    }
    if (sender.hasUnsent() || sender.bytesInChannel() > 0 || connection.session().closing()) {
      phase = Phase.STAYING; // the client may not read before its next requests are received
    } else if (replies.pending() == 0 && sender.isEmpty()) {
      phase = Phase.LEAVING;
      leave();
    }
  }

  /** Holding requests back does not end the pushes, so a move that waits for them is given up. */
  void pushed() {
    if (phase == Phase.DRAINING) {
      phase = Phase.STAYING;
    }
  }

  private void leave() {
    affinity.move(
        connection::isSettled,
        () -> {
          phase = Phase.STAYING;
          connection.moved();
        });
  }
}
