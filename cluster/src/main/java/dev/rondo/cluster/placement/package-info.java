/**
 * Which nodes have a slot, and which of them coordinates it. The {@code ring} names the replicas;
 * {@code ringchange} adds and removes nodes, and {@code movement} moves their rows. A replica
 * coordinates a slot while it holds its {@code lease}, and {@code share} decides how many leases a
 * node accepts.
 */
@NullMarked
package dev.rondo.cluster.placement;

import org.jspecify.annotations.NullMarked;
