package dev.rondo.cluster.transaction;

import dev.rondo.storage.version.Mark;

/**
 * A transaction that a resolver could not end.
 *
 * @param reason the last failure
 */
public record StuckTransaction(Mark mark, String reason) {}
