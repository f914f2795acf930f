/**
 * Hinted handoff (Dynamo paper, section 4.6). A write that a replica misses is stored as a hint, on
 * the coordinator or on a fallback node. {@code HintDelivery} sends the hints when the replica is
 * live again.
 *
 * <p>The coordinator's {@code WriteProgress} decides when a hint is needed. The store's {@code
 * HintLog} keeps hints on the disk.
 *
 * <p>In this module it may use {@code peer}, {@code replica}, {@code replication} and {@code
 * transport}.
 */
@NullMarked
package dev.rondo.cluster.repair.hintedhandoff;

import org.jspecify.annotations.NullMarked;
