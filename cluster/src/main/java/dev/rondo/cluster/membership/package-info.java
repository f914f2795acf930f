/**
 * Which nodes are in the cluster, and which of them are live: {@code gossip} spreads that and
 * detects failures, and {@code lifecycle} takes this node from its start to its shutdown.
 */
@NullMarked
package dev.rondo.cluster.membership;

import org.jspecify.annotations.NullMarked;
