/**
 * Creates the parts of a member, connects them, and runs their timers.
 *
 * <pre>
 *   transport -> Node -> Membership  gossip; with the ring it makes the NodeState that all parts read
 *                     -> DataPath    forwarded commands, leases, reads and writes, hints
 *                     -> RingPart    the node's own state, and changes of the ring
 *                     -> AntiEntropy, Recovery, ClockComparison, RelayRoutes around dead links
 * </pre>
 *
 * <p>In this module it may use {@code antientropy}, {@code clone}, {@code flush}, {@code forward},
 * {@code gossip}, {@code hintedhandoff}, {@code keyspace}, {@code lease}, {@code lifecycle}, {@code
 * movement}, {@code peer}, {@code quorum}, {@code recovery}, {@code region}, {@code vectorclock},
 * {@code relay}, {@code replica}, {@code replication}, {@code request}, {@code ring}, {@code
 * ringchange}, {@code share}, {@code time}, {@code transaction}, {@code transport} and {@code
 * undo}.
 */
@NullMarked
package dev.rondo.cluster.node;

import org.jspecify.annotations.NullMarked;
