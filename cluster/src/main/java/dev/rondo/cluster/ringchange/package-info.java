/**
 * Adds, removes and replaces nodes (Dynamo paper, section 4.9). {@code RingHolder} has the newest
 * ring. {@code RingKeeper} founds it and admits waiting nodes; {@code RingAdmin} takes an
 * operator's requests. {@code PlanDriver} leads each plan through its phases.
 *
 * <p>The package {@code ring} computes the new ring, and {@code movement} moves the rows.
 *
 * <p>In this module it may use {@code gossip}, {@code hintedhandoff}, {@code movement}, {@code
 * peer}, {@code request}, {@code ring} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.ringchange;

import org.jspecify.annotations.NullMarked;
