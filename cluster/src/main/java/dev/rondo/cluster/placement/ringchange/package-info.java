/**
 * Adds, removes and replaces nodes (Dynamo paper, section 4.9). {@code RingHolder} has the newest
 * ring. {@code Bootstrap} creates it, {@code RingKeeper} admits waiting nodes; {@code RingAdmin}
 * takes an operator's requests. {@code PlanDriver} leads each plan through its phases. {@code
 * ClusterAdmission} decides whether a node enters a cluster. {@code ClusterMerge} then brings its
 * rows, once {@code DonorRegistration} has recorded that. Requests wait for them at the {@code
 * HandoverBarrier}.
 *
 * <p>The package {@code ring} computes the new ring, and {@code movement} moves the rows.
 *
 * <p>In this module it may use {@code gossip}, {@code hintedhandoff}, {@code keyspace}, {@code
 * movement}, {@code peer}, {@code replica}, {@code replication}, {@code region}, {@code ring} and
 * {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.placement.ringchange;

import org.jspecify.annotations.NullMarked;
