/**
 * Connections. The package accepts clients, decodes their requests, passes them to the dispatcher,
 * and sends each client's replies in order. It also opens this node's connections to other nodes
 * ({@link dev.rondo.server.edge.net.ClusterBus}) and to Redis servers for MIGRATE ({@link
 * dev.rondo.server.edge.net.CommandSender}).
 *
 * <p>In one iteration of an event loop, the requests of many connections are read and run, and each
 * reply is encoded into its connection's buffer. At the end of the iteration the {@link
 * dev.rondo.cluster.network.netty.CommitGate} commits all changes at once, and then the buffers are
 * sent. So no reply reports a write that is not committed. Commands on keys run in small groups,
 * whose rows the {@code Lookahead} prefetches.
 *
 * <p>A request that waits for the disk or for other nodes keeps its position: {@link
 * dev.rondo.server.edge.net.ReplyQueue} holds back the replies after it. Meanwhile, later requests
 * of the same client run if {@link dev.rondo.server.edge.net.PipelineOrder} allows it.
 *
 * <p>Of the server's packages only this one, {@code tls} and {@code client} may use Netty.
 *
 * <p>In this module it may use {@code acl}, {@code command}, {@code config}, {@code sentinel},
 * {@code session} and {@code tls}.
 */
@NullMarked
package dev.rondo.server.edge.net;

import org.jspecify.annotations.NullMarked;
