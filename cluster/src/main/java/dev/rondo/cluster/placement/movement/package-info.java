/**
 * Moves slots between nodes while a {@link dev.rondo.cluster.ring.Plan} changes the ring. {@link
 * dev.rondo.cluster.placement.movement.SlotReceiver} clears the slots that this node will get,
 * fetches the rows that are older than the plan, syncs them with all old replicas, and drops lost
 * slots when the plan is done. {@link dev.rondo.cluster.placement.movement.SlotSender} sends the
 * chunks. Newer rows arrive without that, because writes go to both rings.
 *
 * <p>Fetched runs of slots are recorded on the disk, so a restarted node continues where it was.
 * Fetching a row twice is harmless, because rows are merged.
 *
 * <p>The package has no thread, clock or disk of its own.
 *
 * <p>In this module it may use {@code antientropy}, {@code peer}, {@code replica}, {@code
 * replication}, {@code ring} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.placement.movement;

import org.jspecify.annotations.NullMarked;
