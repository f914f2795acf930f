/**
 * Clients that wait in a blocking command such as BLPOP.
 *
 * <p>A {@code BlockingCall} is a series of attempts. {@link
 * dev.rondo.server.keyspace.blocking.BlockedClients} makes the first one immediately, and another
 * one when a key of the client has changed on this node ({@link
 * dev.rondo.cluster.data.replica.PutListener}), in the order in which the clients began to wait. An
 * attempt runs on its client's event loop and is routed like any command. {@link
 * dev.rondo.server.keyspace.blocking.AwaitedKeys} answers nodes that have no copy of a key but
 * clients that wait for it.
 *
 * <p>Timers and clocks are passed in; nothing here blocks a thread.
 *
 * <p>A client joins the queues of its keys before it tries, so it misses no change. A wait never
 * ends during an attempt, so no element is lost.
 *
 * <p>A command that consumes nothing, such as XREAD, has its own queue and never waits behind
 * another client. Clients of XREADGROUP share a queue for each group. A stream is never empty
 * again, so a poll of a stream names the last known version and is answered when there is another
 * one.
 *
 * <p>In this module it may use {@code acl}, {@code command} and {@code session}.
 */
@NullMarked
package dev.rondo.server.keyspace.blocking;

import org.jspecify.annotations.NullMarked;
