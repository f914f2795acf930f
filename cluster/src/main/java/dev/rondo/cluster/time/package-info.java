/**
 * One time for all nodes, although the clocks of their machines may differ.
 *
 * <p>Rows contain times: when a key expires, and when it was written. A node that used a wrong
 * clock would hide or delete live keys. So every node uses a {@link
 * dev.rondo.cluster.time.ClusterClock}. {@link dev.rondo.cluster.time.ClockComparison} asks the
 * other nodes for their machines' clocks, and sets it to the time that most of them show. {@link
 * dev.rondo.cluster.time.HybridTime} derives hybrid time from it. {@code cluster/TIME.md} has the
 * rules.
 *
 * <p>In this module it may use {@code gossip}, {@code peer}, {@code replica} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.time;

import org.jspecify.annotations.NullMarked;
