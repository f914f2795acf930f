/**
 * The Sentinel port: names a node as the master to each client, and another one when that node
 * fails or stops.
 *
 * <p>{@link dev.rondo.server.edge.sentinel.Masters} chooses the node. All nodes choose the same one
 * for the same client, because some clients ask several sentinels and follow the last answer.
 * {@link dev.rondo.server.edge.sentinel.SentinelAvailability} decides when this node answers and
 * when it may be named. {@link dev.rondo.server.edge.sentinel.SentinelClient} is one connection to
 * the port. The package has no threads, clocks or sockets.
 *
 * <p>Some clients ask several sentinels and follow the last answer, so a node must not simply name
 * itself. The port is separate because clients subscribe to all its channels, and send it no
 * password. The cost: all clients of one machine use one node.
 *
 * <p>In this module it may use {@code audit}, {@code command}, {@code config}, {@code session} and
 * {@code syntax}.
 */
@NullMarked
package dev.rondo.server.edge.sentinel;

import org.jspecify.annotations.NullMarked;
