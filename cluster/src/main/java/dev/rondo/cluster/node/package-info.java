/**
 * One member of a cluster: all other packages together.
 *
 * <pre>
 *   transport -> Node -> Membership  gossip; with the ring it makes the NodeState that all parts read
 *                     -> DataPath    forwarded commands, leases, reads and writes, hints
 *                     -> RingPart    the node's own state; founds and changes the ring
 *                     -> AntiEntropy, Recovery, ClockComparison, Detours around dead links
 *   handlers -> ReplicatedKeyspace -> Reads, CoordinatedWrites or Transactions
 * </pre>
 *
 * <p>{@link dev.rondo.cluster.node.MemberLifecycle} lists the states of a node, and what changes
 * them.
 *
 * <p>In this module it may use {@code clock}, {@code clone}, {@code coordinator}, {@code forward},
 * {@code keyspace}, {@code lease}, {@code membership}, {@code movement}, {@code peer}, {@code
 * quorum}, {@code read}, {@code recovery}, {@code repair}, {@code replica}, {@code replication},
 * {@code ring}, {@code transaction} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.node;

import org.jspecify.annotations.NullMarked;
