/**
 * The messages between nodes: the {@link dev.rondo.cluster.network.transport.Message}s, their bytes
 * (specified in {@code cluster/PROTOCOL.md}), and the {@link
 * dev.rondo.cluster.network.transport.Transport} that sends them. In production that is Netty, in
 * tests a network that loses and reorders messages.
 *
 * <p>A message may be lost without notice, so the sender of a request needs a timer. While a
 * connection lasts, messages of one {@link dev.rondo.cluster.network.transport.ConnectionClass}
 * between two nodes arrive in order.
 *
 * <p>Forwarded commands, replicated records and notifications all share messages through a {@link
 * dev.rondo.cluster.network.transport.Batcher} for each peer. Each use has its own limits, and its
 * own policy of when a batch leaves.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.cluster.network.transport;

import org.jspecify.annotations.NullMarked;
