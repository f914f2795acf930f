/**
 * Keeps a node from counting while its disk may have gone back in time: by a power failure, a lost
 * file, or the return of an older copy of its directory.
 *
 * <p>The store notices what it can see on its machine. For the rest, members exchange {@link
 * dev.rondo.cluster.repair.recovery.RollbackCounters} that only grow, and keep them in the {@link
 * dev.rondo.cluster.repair.recovery.ContactHistory}. {@link
 * dev.rondo.cluster.repair.recovery.Recovery} decides whether the node counts, and has one {@link
 * dev.rondo.cluster.repair.recovery.PeerMerge} for each member whose rows it still needs. Meanwhile
 * the {@link dev.rondo.cluster.repair.recovery.Gate} refuses the requests of other nodes. {@link
 * dev.rondo.cluster.repair.recovery.TwinCheck} finds out whether a copied directory's original is
 * still in use.
 *
 * <p>In this module it may use {@code antientropy}, {@code peer}, {@code replica} and {@code
 * transport}.
 */
@NullMarked
package dev.rondo.cluster.repair.recovery;

import org.jspecify.annotations.NullMarked;
