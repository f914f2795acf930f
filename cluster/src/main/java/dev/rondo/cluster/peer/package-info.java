/**
 * The other nodes, as every protocol of this module sees them. {@link
 * dev.rondo.cluster.peer.ClusterState} knows the replicas of each slot and which nodes are live.
 * {@link dev.rondo.cluster.peer.Requests} matches replies with requests, checks their deadlines,
 * and bounds their number.
 *
 * <p>In this module it may use {@code gossip}, {@code keyspace} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.peer;

import org.jspecify.annotations.NullMarked;
