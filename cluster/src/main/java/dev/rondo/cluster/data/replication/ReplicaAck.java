package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replica.InDoubtException;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.function.Consumer;

/** The result of sending a write to one replica. */
public enum ReplicaAck {
  OK,

  /**
   * The replica has since granted the slot's lease to another node, and does not confirm the write.
   */
  SUPERSEDED,

  /**
   * Another attempt may succeed: the connection broke before the reply, or the rows to send were
   * still in doubt.
   */
  INTERRUPTED,

  FAILED;

  /** Returns the result of a request that ended without a reply. */
  static ReplicaAck of(Requests.Failure failure) {
    return failure == Requests.Failure.BROKEN ? INTERRUPTED : FAILED;
  }

  /** Returns the result of a write whose rows this node could not read for sending. */
  static ReplicaAck ofUnread(Throwable cause) {
    return cause instanceof InDoubtException doubt && !doubt.isAbandoned() ? INTERRUPTED : FAILED;
  }

  /** Returns the result that corresponds to the status in a replica's reply. */
  static ReplicaAck of(Status status) {
    return switch (status) {
      case OK -> OK;
      case SUPERSEDED -> SUPERSEDED;
      case NOT_MINE,
          OVERLOADED,
          NOT_READY,
          FAILED,
          NEEDS_ENTRY,
          UNREADABLE,
          TOO_LONG,
          SLOW,
          IN_DOUBT,
          OK_LEASEHOLDER,
          OK_LEASED ->
          FAILED;
    };
  }

  /** Reports the outcome of a task as that of a write. */
  public static Completion<Done> from(Consumer<ReplicaAck> result) {
    return Completions.of(_ -> result.accept(OK), _ -> result.accept(FAILED));
  }

  /** Adapts a completion so that it succeeds only if the replica has confirmed the write. */
  public static Consumer<ReplicaAck> to(Completion<Done> done) {
    return result -> {
      if (result == OK) {
        done.success(Done.DONE);
      } else {
        done.failure(ClusterException.unavailable("a replica could not be brought up to date"));
      }
    };
  }
}
