package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;

/**
 * The suspicion that a member is not live. It concerns one incarnation; a higher one refutes it.
 *
 * @param suspect the suspected member
 * @param incarnation its incarnation
 */
record Suspicion(NodeId suspect, long incarnation) {}
