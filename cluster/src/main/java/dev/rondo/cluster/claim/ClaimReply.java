package dev.rondo.cluster.claim;

import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link ClaimRequest}.
 *
 * @param stored the version of a key that was claimed; null if it has no entry
 */
record ClaimReply(Status status, @Nullable Entry stored) {
  enum Status {
    DONE,
    /** Nothing was done: the command has to release its keys, and wait for this one. */
    GIVE_WAY,
    /** Nothing was done: the key of an insertion has another type. */
    WRONG_TYPE
  }
}
