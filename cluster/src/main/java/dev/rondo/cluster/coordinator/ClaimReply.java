package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link ClaimRequest}.
 *
 * @param node that has answered; a request is passed on if another node coordinates its key
 * @param stored the version of a key that was claimed; null if it has no entry
 */
record ClaimReply(Status status, NodeId node, @Nullable Entry stored) {
  enum Status {
    DONE,
    /** Nothing was done: the command has to release its keys, and wait for this one. */
    GIVE_WAY,
    /** Nothing was done: the key of an insertion has another type. */
    WRONG_TYPE
  }
}
