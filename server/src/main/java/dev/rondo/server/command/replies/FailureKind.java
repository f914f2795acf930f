package dev.rondo.server.command.replies;

import dev.rondo.cluster.ClusterException;
import dev.rondo.server.command.CommandException;
import dev.rondo.storage.StoreException;

/** What a failure means for a client that may wait or repeat. */
public enum FailureKind {
  /** The cluster refused the command, which has changed nothing. */
  NOT_RUN,

  /** The command may have run. */
  MAY_HAVE_RUN,

  /** A key holds another type. */
  WRONG_TYPE,

  OTHER;

  /** The kind of a failure; that of an error reply, also of another node, follows from its code. */
  public static FailureKind of(Throwable failure) {
    if (failure instanceof ClusterException e) {
      return switch (e.kind()) {
        case UNAVAILABLE, OVERLOADED -> NOT_RUN;
        case TIMEOUT -> MAY_HAVE_RUN;
        case TOO_FEW_REPLICAS -> OTHER;
      };
    }
    if (failure instanceof CommandException e) {
      return switch (e.code()) {
        case "CLUSTERDOWN", "BUSY", "CROSSSLOT" -> NOT_RUN;
        case "TIMEOUT" -> MAY_HAVE_RUN;
        case "WRONGTYPE" -> WRONG_TYPE;
        default -> OTHER;
      };
    }
    return failure instanceof StoreException e && e.kind() == StoreException.Kind.OVERLOADED
        ? NOT_RUN
        : OTHER;
  }
}
