package dev.rondo.cluster.replication;

import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Iterations;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.Status;
import java.util.Arrays;

/**
 * The reply to a batch. It leaves when all records have a status, or without the slow ones after a
 * moment. The only record of a batch is never slow. Thread-safe.
 */
final class Confirmation implements Iterations.Departure {
  /** Long enough for rows from the disk. */
  static final long SLOW_MILLIS = 10;

  private final long id;
  private final ReplyTo replyTo;

  // Guarded by this.
  private final Status[] statuses;
  private int open;
  private boolean mayLeave;
  private boolean isOverdue;
  private boolean isSent;

  Confirmation(Message.Batch batch, ReplyTo replyTo) {
    this.id = batch.id();
    this.replyTo = replyTo;
    this.statuses = new Status[batch.count()];
    this.open = batch.count();
    Arrays.fill(statuses, Status.SLOW);
  }

  /** A record was merged or refused. */
  void ended(int record, Status status) {
    synchronized (this) {
      if (isSent) {
        return;
      }
      statuses[record] = status;
      if (--open > 0) {
        return;
      }
    }
    sendIfDue();
  }

  /** All records were started; on the event loop that has received them. */
  void started(Iterations iterations, Requests requests) {
    boolean isLater;
    synchronized (this) {
      isLater = open > 0 && statuses.length > 1;
      mayLeave = !isLater;
    }
    if (isLater) {
      // The reply passes a later commit, which would not report the failure of this iteration's.
      iterations.atEnd(this);
      requests.later(SLOW_MILLIS, this::overdue);
    }
    sendIfDue();
  }

  private void overdue() {
    synchronized (this) {
      isOverdue = true;
    }
    sendIfDue();
  }

  @Override
  public void leave() {
    synchronized (this) {
      mayLeave = true;
    }
    sendIfDue();
  }

  @Override
  public void drop() {
    synchronized (this) {
      isSent = true;
    }
    replyTo.send(new Message.WriteReply(id, Status.FAILED));
  }

  private void sendIfDue() {
    synchronized (this) {
      if (isSent || !mayLeave || (open > 0 && !isOverdue)) {
        return;
      }
      isSent = true;
    }
    replyTo.send(new Message.BatchReply(id, BatchCodec.encode(statuses)));
  }
}
