/** Tests of the membership: its values and rules by tables, its behaviour in the simulator. */
@NullMarked
package dev.rondo.cluster.membership.gossip;

import org.jspecify.annotations.NullMarked;
