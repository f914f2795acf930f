/**
 * The rules for vector clocks (Dynamo paper, section 4.4): a node's names in them ({@code Actors}),
 * when they are shortened ({@code ClockPruning}), and what a deletion leaves.
 *
 * <p>The value itself, {@link dev.rondo.storage.version.VectorClock}, is part of the version of
 * each stored row. The replica's {@code NewEntries} advances it.
 *
 * <p>A write's number in the vector clock is its hybrid time. A node that counted its writes could
 * use a number twice, after a power failure that lost the end of the log. Two different writes with
 * the same name could never be told apart. The cost: about six bytes for each node in a clock.
 *
 * <p>A shortened clock keeps a floor. The Dynamo paper removes the oldest node only. A stale copy
 * could then restore a deleted element. The cost: a write must reach the other replicas, or be lost
 * with its node, within a week.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.cluster.data.vectorclock;

import org.jspecify.annotations.NullMarked;
