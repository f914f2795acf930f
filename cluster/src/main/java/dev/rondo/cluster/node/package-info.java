/**
 * Creates the parts of a member, connects them, and runs their timers.
 *
 * <pre>
 *   Node        starts and stops the parts; what the server module uses
 *   NodeInbox   passes the messages of other nodes to the parts
 *   DataPath    forwarded commands, leases, reads and writes, hints
 *   RingPart    the node's own state, and changes of the ring
 *   RepairPart  anti-entropy, recovery, and catching up with other regions
 *   Core        requests, relays, clocks; gossip and the ring make the NodeState that all parts read
 *   World       the network, disk, time and randomness: real or simulated
 * </pre>
 *
 * <p>The package {@code lifecycle} takes the member from its start to its stop.
 *
 * <p>In this module it may use {@code antientropy}, {@code clone}, {@code flush}, {@code forward},
 * {@code gossip}, {@code hintedhandoff}, {@code keyspace}, {@code lease}, {@code movement}, {@code
 * peer}, {@code quorum}, {@code recovery}, {@code region}, {@code vectorclock}, {@code relay},
 * {@code replica}, {@code replication}, {@code dispatch}, {@code ring}, {@code ringchange}, {@code
 * share}, {@code time}, {@code transaction}, {@code transport} and {@code undo}.
 */
@NullMarked
package dev.rondo.cluster.node;

import org.jspecify.annotations.NullMarked;
