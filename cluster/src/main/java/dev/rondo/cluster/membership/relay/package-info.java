/**
 * Sends messages through a third node while the direct link between two live nodes is broken.
 * {@code RelayRoutes} chooses that node, {@code RelayingTransport} sends to it, and its {@code
 * RelayService} passes the messages on.
 *
 * <p>If both suspected each other, they would disagree with all other nodes about the coordinators.
 * Relaying only commands would leave hints undelivered, and a node that waits for them would never
 * be {@code up}. The cost: twice the latency between these two nodes, and the traffic on the third.
 *
 * <p>In this module it may use {@code gossip}, {@code peer} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.membership.relay;

import org.jspecify.annotations.NullMarked;
