/**
 * Runs commands on the right node of a cluster, and combines the keys of all nodes.
 *
 * <p>{@link dev.rondo.server.routing.Router} decides where a command runs, {@link
 * dev.rondo.server.routing.ClusterRouting} forwards it, and {@link
 * dev.rondo.server.routing.ForwardService} runs what other nodes forward to this one. {@link
 * dev.rondo.server.routing.ClusterKeyspace} scans, counts and deletes the keys of all nodes. {@code
 * server/FORWARD.md} specifies the requests.
 *
 * <p>A node that receives a command does not route it. If another node coordinates its keys, {@link
 * dev.rondo.cluster.forward.PeerForwarder} passes it on. The package uses commands, sessions and
 * the coordinator; it has no sockets, threads or clocks of its own.
 *
 * <p>In this module it may use {@code acl}, {@code blocking}, {@code command}, {@code consistency},
 * {@code events}, {@code session}, {@code shared} and {@code text}.
 */
@NullMarked
package dev.rondo.server.routing;

import org.jspecify.annotations.NullMarked;
