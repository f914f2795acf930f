package dev.rondo.server.edge.net;

import static dev.rondo.server.command.table.CommandFlag.CONTROLS_TRANSACTION;

import dev.rondo.server.command.dispatch.RequestCost;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.session.Charge;
import dev.rondo.server.session.ClientMemory;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TransactionState;

/**
 * Charges the requests of one client to the {@link ClientMemory}, from their first bytes until
 * their replies. The commands of a MULTI stay charged until the reply to its EXEC. Used only on the
 * connection's event loop.
 *
 * <p>A small request outside MULTI is never refused. Instead, the client's next requests wait for
 * its reply while the account has no room.
 */
final class RequestMemory {

  /** A pipeline waits at this fraction (1/n) of the limit, so that it never fills the account. */
  private static final int PIPELINE_SHARE = 16;

  private final ClientMemory account;
  private final RequestCost cost;
  private final Session session;
  private final Charge charge;

  /** The part of the charge that belongs to the open transaction. */
  private long queuedBytes;

  RequestMemory(ClientMemory account, boolean inCluster, Session session) {
    this.account = account;
    this.cost = new RequestCost(account, inCluster);
    this.session = session;
    this.charge = account.forRequests();
  }

  /** The charge, for the decoder's incomplete request. */
  Charge charge() {
    return charge;
  }

  /** The bytes to pass to {@link #admit}, and then to {@link #answered}. */
  long costOf(Command command) {
    return cost.of(command, session.database());
  }

  /** Charges a decoded request, unless there is no room. */
  boolean admit(Command command, long bytes) {
    TransactionState open = session.multi().transaction();
    boolean isQueued = open != null && !open.isAborted() && !command.is(CONTROLS_TRANSACTION);
    if (bytes > Charge.UNCOUNTED_BYTES || isQueued) {
      return charge.tryReserve(bytes);
    }
    charge.add(bytes);
    return true;
  }

  /** Stands for a request of this cost that was not admitted. */
  Command refused(long bytes) {
    return Command.refused(account.refusalOfRequest(queuedBytes + bytes));
  }

  /** Stands for a request of this length that the decoder has skipped. */
  Command skipped(long length) {
    return refused(cost.ofSkipped(length));
  }

  /** Takes the charge of the open transaction for the next command, which may be its EXEC. */
  long takeQueued() {
    long bytes = queuedBytes;
    queuedBytes = 0;
    return bytes;
  }

  /**
   * Releases the charge of a request, or passes it on to the open transaction.
   *
   * @param isLatest whether no later request has started, which could have opened that transaction
   */
  void answered(long bytes, boolean isLatest) {
    TransactionState open = session.multi().transaction();
    if (isLatest && open != null && !open.isAborted()) {
      queuedBytes += bytes;
    } else {
      charge.release(bytes);
    }
  }

  /**
   * Charges a reply on its way to the event loop, until the returned task writes it. Its thread
   * could otherwise load the next large value before this one is counted. May be called on any
   * thread.
   */
  Runnable holding(long bytes, Runnable write) {
    if (bytes <= Charge.UNCOUNTED_BYTES) {
      return write;
    }
    account.changed(bytes);
    return () -> {
      account.changed(-bytes);
      write.run();
    };
  }

  /** The charge without the open transaction. Other threads may see an earlier value. */
  long openBytes() {
    return charge.bytes() - queuedBytes;
  }

  /** The charge of the open transaction. Other threads may see an earlier value. */
  long queuedBytes() {
    return queuedBytes;
  }

  /** Whether the client may add a request to those that have no reply. */
  boolean hasRoom() {
    long bytes = openBytes();
    return bytes <= Charge.UNCOUNTED_BYTES
        || (bytes < account.maxBytes() / PIPELINE_SHARE && account.hasRoom());
  }
}
