/**
 * Runs commands on the right node of a cluster, and combines the keys of all nodes.
 *
 * <p>{@code Attempts} runs each command, as {@code docs/internals/REQUESTS.md} shows: {@code
 * Router} says where it runs, and {@code RetryProgress} whether it is retried. {@link
 * dev.rondo.server.routing.ForwardService} runs what other nodes forward to this one, and routes
 * nothing. The sub-package {@code peer} has the requests between servers; {@code scan}, {@code
 * pubsub}, {@code tracking} and {@code metadata} use it for their jobs.
 *
 * <p>On the direct port, {@code DirectRouting} may answer MOVED before the first attempt. {@code
 * StaleSlotMaps} serves the clients that no MOVED reaches.
 *
 * <p>The package has no sockets, threads or clocks of its own.
 *
 * <p>In this module it may use {@code acl}, {@code blocking}, {@code command}, {@code config},
 * {@code events}, {@code metadata}, {@code syntax} and {@code session}.
 */
@NullMarked
package dev.rondo.server.routing;

import org.jspecify.annotations.NullMarked;
