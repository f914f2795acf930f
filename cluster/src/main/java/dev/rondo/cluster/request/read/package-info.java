/**
 * Reads a key at a consistency level. {@link dev.rondo.cluster.request.read.Reads} answers from
 * this node's copy while it holds the slot's lease. Otherwise a {@code ReadOperation} asks R
 * replicas and repairs those that are stale (Dynamo paper, section 4.5). The state machine {@code
 * ReadProgress} decides its steps; the operation holds the lock and sends the messages.
 *
 * <p>In this module it may use {@code keyspace}, {@code peer}, {@code quorum}, {@code replica},
 * {@code replication} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.request.read;

import org.jspecify.annotations.NullMarked;
