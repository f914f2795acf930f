/**
 * Reads and writes keys, on one node or in a cluster. This package has only what all others of the
 * module share: node ids, failures and state files.
 *
 * <p>The package {@code membership} knows the nodes, and {@code placement} their slots. A {@code
 * request} reads and writes {@code data} over the {@code network}. The package {@code repair}
 * brings replicas up to date, {@code region} connects data centres, and {@code time} compares
 * clocks. The package {@code upgrade} serves the previous release, and {@code node} connects all
 * parts.
 *
 * <p>This module, except its package {@code network.netty}, has no thread, clock, socket, file or
 * randomness of its own: all are passed in, so that the same code runs in production and in the
 * simulator. It may use {@code dev.rondo.storage}, and does not know the Redis protocol.
 */
@NullMarked
package dev.rondo.cluster;

import org.jspecify.annotations.NullMarked;
