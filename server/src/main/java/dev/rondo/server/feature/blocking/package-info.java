/**
 * Clients that wait in a blocking command such as BLPOP.
 *
 * <p>A blocking command is a series of attempts. {@link
 * dev.rondo.server.feature.blocking.BlockedClients} makes the first one immediately, and another
 * one when a key of the client has changed on this node ({@link
 * dev.rondo.cluster.replica.PutListener}), in the order in which the clients began to wait. An
 * attempt runs on its client's event loop and is routed like any command. {@link
 * dev.rondo.server.feature.blocking.AwaitedKeys} answers nodes that have no copy of a key but
 * clients that wait for it.
 *
 * <p>Timers and clocks are passed in; nothing here blocks a thread.
 *
 * <p>In this module it may use {@code command} and {@code session}.
 */
@NullMarked
package dev.rondo.server.feature.blocking;

import org.jspecify.annotations.NullMarked;
