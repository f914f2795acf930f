/**
 * Leases: for each slot, at most one node at a time may coordinate writes and answer quorum reads
 * from its own copy (Gray and Cheriton, "Leases", 1989). A majority of the slot's replicas grants a
 * lease for {@link dev.rondo.cluster.placement.lease.LeaseTimes#HELD_MILLIS}, and the leaseholder
 * renews it in time.
 *
 * <pre>
 *   Leases --LeaseRequest--> GrantedLeases of each replica   (this node's own included)
 *     |   <--LeaseReply----
 *     +- WantedSlots     which slots this node should coordinate
 *     +- LeaseStates     the state of each slot on this node
 *     +- Renewals        leaves unchanged slots and terms out of the messages
 *     +- Terms           since when this node has held each slot without a break
 *     +- TermLog         logs and checks each change of these
 *     +- HeldLeases       which slots a majority granted, and until when
 *     +- CopyComparison  whether this node's copy of such a slot has every acknowledged write
 *     +- CleanSlots      whether no failed write of an earlier term can replace its rows
 * </pre>
 *
 * <p>Weak writes need no lease; see {@code cluster/WRITES.md}. {@link
 * dev.rondo.cluster.network.peer.SlotLeases} is what the coordinator sees of it.
 *
 * <p>In this module it may use {@code gossip}, {@code keyspace}, {@code peer}, {@code replica},
 * {@code time} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.placement.lease;

import org.jspecify.annotations.NullMarked;
