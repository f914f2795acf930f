package dev.rondo.cluster.replication;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.function.Consumer;

/** What became of a write to one copy. */
public enum Written {
  YES,

  /** The replica has granted the slot's lease to another node since: it did nothing. */
  SUPERSEDED,

  /** The connection broke before the reply. */
  BROKEN,

  FAILED;

  /** What the end of a request without a reply means. */
  static Written of(Requests.Failure failure) {
    return failure == Requests.Failure.BROKEN ? BROKEN : FAILED;
  }

  /** What a replica means by a status. */
  static Written of(Status status) {
    return switch (status) {
      case OK -> YES;
      case SUPERSEDED -> SUPERSEDED;
      case NOT_MINE,
          OVERLOADED,
          NOT_READY,
          FAILED,
          NEEDS_ENTRY,
          UNREADABLE,
          TOO_LONG,
          SLOW,
          OK_LEASEHOLDER,
          OK_LEASED ->
          FAILED;
    };
  }

  /** Reports the outcome of a task as that of a write. */
  public static Completion<Done> from(Consumer<Written> result) {
    return Completions.of(done -> result.accept(YES), cause -> result.accept(FAILED));
  }

  /** Passes on whether the copy has it. */
  public static Consumer<Written> to(Completion<Done> done) {
    return result -> {
      if (result == YES) {
        done.success(Done.DONE);
      } else {
        done.failure(ClusterException.unavailable("a replica could not be brought up to date"));
      }
    };
  }
}
