/**
 * The other nodes, as every protocol of this module sees them. {@link
 * dev.rondo.cluster.network.peer.ClusterState} knows the replicas of each slot and which nodes are
 * live. {@link dev.rondo.cluster.network.peer.Requests} matches replies with requests, checks their
 * deadlines, and bounds their number.
 *
 * <p>In this module it may use {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.network.peer;

import org.jspecify.annotations.NullMarked;
