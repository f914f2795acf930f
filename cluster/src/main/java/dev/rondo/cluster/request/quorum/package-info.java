/**
 * What a consistency level needs of the replicas (Dynamo paper, section 4.5). A {@link
 * dev.rondo.cluster.request.quorum.Requirement} says how many must answer, and a {@link
 * dev.rondo.cluster.request.quorum.Quorum} counts the answers. Before a request is sent, {@link
 * dev.rondo.cluster.request.quorum.ReplicaAvailability} checks that enough are live, and {@link
 * dev.rondo.cluster.request.quorum.WaitPolicy} decides whether to wait for more.
 *
 * <p>In a sloppy quorum, fallback nodes count for unreachable replicas. The coordinator's {@code
 * WriteProgress} chooses them.
 *
 * <p>In this module it may use {@code keyspace} and {@code peer}.
 */
@NullMarked
package dev.rondo.cluster.request.quorum;

import org.jspecify.annotations.NullMarked;
