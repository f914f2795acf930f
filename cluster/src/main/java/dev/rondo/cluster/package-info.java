/**
 * Reads and writes keys, on one node or in a cluster. This package has only what all others of the
 * module share: node ids, failures, timers, state files, and the ways to wait for several results.
 *
 * <p>Command handlers use {@code keyspace}. On a single node {@code replica} implements it. In a
 * cluster {@code request} does: {@code read}, {@code coordinator} and {@code transaction} use the
 * same replica, and those of other nodes through {@code replication}.
 *
 * <p>Dynamo's ideas are in {@code ring}, {@code quorum}, {@code vectorclock}, {@code gossip},
 * {@code hintedhandoff} and {@code antientropy}. The package {@code node} connects all parts.
 *
 * <p>This module, except its package {@code netty}, has no thread, clock, socket, file or
 * randomness of its own: all are passed in, so that the same code runs in production and in the
 * simulator. It may use {@code dev.rondo.storage}, and does not know the Redis protocol.
 */
@NullMarked
package dev.rondo.cluster;

import org.jspecify.annotations.NullMarked;
