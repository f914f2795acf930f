/**
 * Which nodes are in the cluster, and which of them are live: {@code gossip} spreads that and
 * detects failures, and {@code relay} reaches a live member through a third one while the direct
 * link is broken.
 */
@NullMarked
package dev.rondo.cluster.membership;

import org.jspecify.annotations.NullMarked;
