/**
 * Changes which nodes have a slot, and which of them coordinates it. The package {@code ringchange}
 * adds nodes to the ring and removes them, and {@code movement} moves their rows. A replica
 * coordinates a slot while it holds its {@code lease}, and {@code share} decides how many leases a
 * node accepts.
 */
@NullMarked
package dev.rondo.cluster.placement;

import org.jspecify.annotations.NullMarked;
