package dev.rondo.cluster.request.transaction;

import dev.rondo.storage.version.WriteIntent;

/**
 * A transaction that a resolver could not end.
 *
 * @param reason the last failure
 */
public record StuckTransaction(WriteIntent intent, String reason) {}
