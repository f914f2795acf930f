/**
 * One member of a cluster: membership, ring, coordinator, hints and repair together.
 *
 * <pre>
 *   transport -> Node -> Membership (gossip)      -> MembershipView --+
 *                     -> ReplicaService (reads, writes)               +--> NodeState, which the
 *                     -> ForwardHandler (clients' commands)           |    Coordinator uses
 *                     -> MemberLifecycle (its state)   RingHolder ----+
 *
 *   regularly: RingKeeper founds the ring and adds waiting nodes, PlanDriver leads the plan that
 *              changes it, HintDelivery delivers hints, AntiEntropy compares replicas,
 *              Detours finds dead links and lets a third node relay the messages
 * </pre>
 *
 * <p>{@link dev.rondo.cluster.node.MemberLifecycle} lists the states of a node, and what changes
 * them.
 *
 * <p>In this module it may use {@code claim}, {@code clock}, {@code coordinator}, {@code forward},
 * {@code keyspace}, {@code lease}, {@code membership}, {@code movement}, {@code peer}, {@code
 * quorum}, {@code read}, {@code repair}, {@code replica}, {@code replication}, {@code ring} and
 * {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.node;

import org.jspecify.annotations.NullMarked;
