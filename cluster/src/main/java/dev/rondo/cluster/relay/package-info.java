/**
 * Sends messages through a third node while the direct link between two live nodes is broken.
 * {@code Detours} chooses that node, {@code RelayingTransport} sends to it, and its {@code
 * RelayService} passes the messages on.
 *
 * <p>In this module it may use {@code gossip}, {@code peer} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.relay;

import org.jspecify.annotations.NullMarked;
