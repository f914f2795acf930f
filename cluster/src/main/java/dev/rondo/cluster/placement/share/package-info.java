/**
 * Lets a node hold only the leases that it can serve in time: {@code cluster/SHARES.md}.
 *
 * <pre>
 *   DelayProbe   measures how long work waits in this node
 *   SharePolicy  decides on the share, from that delay and those of the other members
 *   ShareKeeper  connects both with gossip
 * </pre>
 *
 * <p>In this module it may use {@code gossip} and {@code peer}.
 */
@NullMarked
package dev.rondo.cluster.placement.share;

import org.jspecify.annotations.NullMarked;
