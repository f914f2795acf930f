/**
 * Reads and writes the replicas of a key, as the Dynamo paper describes it (DeCandia et al. 2007,
 * sections 4.5 to 4.7): R and W for each request, sloppy quorums with hints, read repair.
 *
 * <pre>
 *   handler -> Coordinator -> CoordinatedWrites  -> this node's Replica, then a WriteOperation
 *                          -> Reads              -> the holder's copy, or a ReadOperation
 *                          -> ClaimedTransaction -> ClaimService of each key -> CoordinatedWrites
 *   transport -> ReplicaService -> this node's Replica      (requests of other coordinators)
 * </pre>
 *
 * <p>A {@link dev.rondo.cluster.coordinator.Quorum} counts answers. An operation sends requests,
 * counts the answers, and completes exactly once. {@link dev.rondo.cluster.coordinator.Requests}
 * matches replies with requests and checks deadlines. Several threads may drive one operation; it
 * has its own lock for that.
 *
 * <p>In this module it may use {@code keyspace}, {@code membership}, {@code replica} and {@code
 * transport}.
 */
@NullMarked
package dev.rondo.cluster.coordinator;

import org.jspecify.annotations.NullMarked;
