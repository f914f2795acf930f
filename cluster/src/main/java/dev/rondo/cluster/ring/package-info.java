/**
 * The distribution of slots over nodes, and how it changes when nodes join and leave. Everything is
 * pure: immutable values, and functions of them.
 *
 * <pre>{@code
 *      slot 0                        A key's hash is a slot, one of 16,384 places on a circle.
 *    A A | B B B                     A sequence of slots with one owner is an arc. Each node
 *  D      |      C                   owns many short arcs (virtual nodes) with different
 * D       |       C                  neighbours.
 * B       +   *   A  <-- a slot *
 * B          :    A  1st: A          Its preference list with N = 3: walk clockwise from it
 *  C         :   D   2nd: D          and take each owner once, and no rack twice while there
 *    A A D ..:C B    3rd: B          are others. In this example D and C are in one rack.
 * }</pre>
 *
 * <p>A node that joins gets pieces of arcs from all others, so that all own equally many slots, and
 * nothing moves between the others. The choice of pieces balances the replicas, too: the new node
 * also becomes a replica of the arcs before each piece, in the place of another node.
 *
 * <p>While all nodes hold all slots, there is nothing to balance, and each node has one arc.
 * Cluster clients then get a short map of slots. If a node fails, one other node coordinates all
 * its slots.
 *
 * <pre>{@code
 * TokenAllocator -- create, join, leave, replace --> Ring (epoch + 1) <--> RingCodec (bytes)
 *      |  Rebalance: which piece moves to which node   |
 *      |  FairShare: how many slots a node should have +-- preferenceList(slot): one array element
 *      |  ArcRing:   the ring under construction       +-- walk(slot): fallback nodes after the list
 *      |  ReplicaWalk: racks and data centres          |
 *                                                      v
 *                                RingChange.between(before, after): which data must move
 * }</pre>
 *
 * <p>A {@link dev.rondo.cluster.ring.Topology} is the ring in use with the {@link
 * dev.rondo.cluster.ring.Plan} that changes it; {@link dev.rondo.cluster.ring.TopologyCodec}
 * encodes it.
 *
 * <p>The package may use {@link dev.rondo.cluster.NodeId}, {@link dev.rondo.storage.key.Slots} and
 * {@link dev.rondo.storage.bytes.SplitMix}, and nothing else of this project.
 *
 * <p>In this module it may use {@code transport}, for the fields of its codecs.
 */
@NullMarked
package dev.rondo.cluster.ring;

import org.jspecify.annotations.NullMarked;
