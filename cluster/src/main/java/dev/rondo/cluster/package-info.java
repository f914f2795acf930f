/**
 * Reads and writes keys, on one node or in a cluster. This package has only what all others of the
 * module share: node ids, consistency levels, failures and state files.
 *
 * <p>Its packages are layers, which {@code docs/internals/ARCHITECTURE.md} lists. From the bottom:
 * the {@code network} carries messages, {@code membership} knows the nodes, and the {@code ring}
 * their slots. The package {@code data} has the copies of the keys, and {@code time} compares
 * clocks. A {@code request} reads and writes the copies, {@code repair} brings them up to date, and
 * {@code region} connects data centres. The package {@code placement} moves slots and leases
 * between nodes, and {@code node} connects all parts. All may use {@code async}, and {@code
 * upgrade}, which serves the previous release.
 *
 * <p>This module, except its package {@code network.netty}, has no thread, clock, socket, file or
 * randomness of its own: all are passed in, so that the same code runs in production and in the
 * simulator. It may use {@code dev.rondo.storage}, and does not know the Redis protocol.
 */
@NullMarked
package dev.rondo.cluster;

import org.jspecify.annotations.NullMarked;
