/**
 * What the coordinator of a slot does with a write (Dynamo paper, sections 4.5 and 4.6). That
 * includes the sloppy quorum: fallback nodes take the writes of unreachable replicas.
 *
 * <pre>
 *   CoordinatedWrites -> WriteRetries         starts a write again until nothing is in its way
 *                     -> WriteAdmission       checks the slot, its lease and the live replicas
 *                     -> RegionCopies         merges the regions' writes, at EACH_QUORUM and ALL
 *                     -> CoordinatorTakeover  merges what an earlier coordinator wrote
 *                     -> VersionWriter        makes the new version in this node's copy
 *                     -> Replication          collects the writes of an iteration until its commit
 *                     -> WriteGroup           sends them, keeps hints and answers the writes
 *                     -> WriteProgress        decides each of these steps: a state machine
 * </pre>
 *
 * <p>In this module it may use {@code forward}, {@code keyspace}, {@code peer}, {@code quorum},
 * {@code read}, {@code replica}, {@code replication} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.request.coordinator;

import org.jspecify.annotations.NullMarked;
