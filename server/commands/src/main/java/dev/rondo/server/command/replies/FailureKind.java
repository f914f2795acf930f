package dev.rondo.server.command.replies;

import dev.rondo.cluster.ClusterException;
import dev.rondo.server.command.CommandException;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.WriteOutcome;

/**
 * Why a command has failed, as its error code tells the client. Only the {@link WriteOutcome} says
 * whether a write may run again.
 */
public enum FailureKind {
  /** The cluster cannot serve the command at the moment. */
  UNAVAILABLE,

  /** Another node did not answer in time. */
  TIMEOUT,

  /** A key holds another type. */
  WRONG_TYPE,

  OTHER;

  /** The kind of a failure; that of an error reply, also of another node, follows from its code. */
  public static FailureKind of(Throwable failure) {
    if (failure instanceof ClusterException e) {
      return switch (e.kind()) {
        case UNAVAILABLE, OVERLOADED -> UNAVAILABLE;
        case TIMEOUT -> TIMEOUT;
        case TOO_FEW_REPLICAS -> OTHER;
      };
    }
    if (failure instanceof CommandException e) {
      return switch (e.code()) {
        case "CLUSTERDOWN", "BUSY", "CROSSSLOT" -> UNAVAILABLE;
        case "TIMEOUT" -> TIMEOUT;
        case "WRONGTYPE" -> WRONG_TYPE;
        default -> OTHER;
      };
    }
    return failure instanceof StoreException e && e.kind() == StoreException.Kind.OVERLOADED
        ? UNAVAILABLE
        : OTHER;
  }
}
