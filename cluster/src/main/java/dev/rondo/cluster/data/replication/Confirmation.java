package dev.rondo.cluster.data.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.WriteMessages;
import java.util.Arrays;

/**
 * The reply to a batch. It is sent when all records have a status, or after a short delay with the
 * remaining records reported as SLOW. The only record of a batch is never slow. Thread-safe.
 *
 * <p>A reply confirms one batch, not all earlier batches too. So a batch that waits for the disk
 * holds up no later one, and no number can cover a batch that was lost.
 */
final class Confirmation {
  /** How long the reply waits for unfinished records; long enough to read rows from the disk. */
  static final long SLOW_MILLIS = 10;

  /**
   * How long the reply waits on a congested node. All records are slow there, and resending them
   * would add to the load.
   */
  static final long CONGESTED_SLOW_MILLIS = 500;

  private final long id;
  private final ReplyTo replyTo;

  @GuardedBy("this")
  private final Status[] statuses;

  @GuardedBy("this")
  private int open;

  @GuardedBy("this")
  private boolean isSent;

  Confirmation(WriteMessages.Batch batch, ReplyTo replyTo) {
    this.id = batch.id();
    this.replyTo = replyTo;
    this.statuses = new Status[batch.count()];
    this.open = batch.count();
    Arrays.fill(statuses, Status.SLOW);
  }

  /** Sets the status of a record that was merged or refused, and replies after the last record. */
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
    send();
  }

  /** Starts the timer for slow records, after the merges of all records have begun. */
  void started(Timers timers, boolean isCongested) {
    synchronized (this) {
      if (isSent || statuses.length == 1) {
        return;
      }
    }
    timers.later(isCongested ? CONGESTED_SLOW_MILLIS : SLOW_MILLIS, this::send);
  }

  @SuppressWarnings("GuardedBy") // the statuses no longer change once isSent is set
  private void send() {
    synchronized (this) {
      if (isSent) {
        return;
      }
      isSent = true;
    }
    replyTo.send(new WriteMessages.BatchReply(id, BatchCodec.encode(statuses)));
  }
}
