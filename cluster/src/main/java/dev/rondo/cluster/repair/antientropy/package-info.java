/**
 * Anti-entropy (Dynamo paper, section 4.7): finds and repairs differences between the replicas of a
 * slot, and purges what all of them have deleted. The store keeps the Merkle trees, in {@code
 * MerkleLeaves}.
 *
 * <p>The first live replica of each slot starts its comparisons. {@link
 * dev.rondo.cluster.repair.antientropy.AntiEntropy} runs passes over these slots, one {@link
 * dev.rondo.cluster.repair.antientropy.SlotRange} at a time. A {@link
 * dev.rondo.cluster.repair.antientropy.RangeRound} requests one hash for each slot from each other
 * replica. If hashes differ, a {@link dev.rondo.cluster.repair.antientropy.SlotComparison} compares
 * leaves, then keys with their versions. {@link dev.rondo.cluster.repair.antientropy.RepairAction}
 * decides what to do, and {@link dev.rondo.cluster.repair.antientropy.RowRepair} does it. {@link
 * dev.rondo.cluster.repair.antientropy.RepairService} answers the requests on the other nodes.
 *
 * <p>{@link dev.rondo.cluster.repair.antientropy.SlotSync} uses the same comparison in one
 * direction, to fill a replica in a plan or in a recovery, and a new leaseholder ({@link
 * dev.rondo.cluster.repair.antientropy.TakeoverSync}).
 *
 * <p>When all members have given a {@link dev.rondo.cluster.repair.antientropy.Promises promise}
 * about writes up to an event, and a later comparison found all replicas of a slot equal up to it,
 * the slot is <em>settled</em> up to that event. Then each replica {@link
 * dev.rondo.cluster.repair.antientropy.Purge purges} the tombstones that have seen nothing later.
 * It also refuses entries that have seen nothing later and of which it has no row: they were
 * deleted. {@link dev.rondo.cluster.repair.antientropy.PurgeSchedule} has ranges with many
 * tombstones settled between the passes.
 *
 * <p>The package has no thread, clock or randomness of its own.
 *
 * <p>In this module it may use {@code peer}, {@code replica}, {@code replication} and {@code
 * transport}.
 */
@NullMarked
package dev.rondo.cluster.repair.antientropy;

import org.jspecify.annotations.NullMarked;
