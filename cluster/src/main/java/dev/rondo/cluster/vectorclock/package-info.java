/**
 * The rules for vector clocks (Dynamo paper, section 4.4): a node's names in them ({@code Actors}),
 * when they are shortened ({@code ClockPruning}), and what a deletion leaves.
 *
 * <p>The value itself, {@link dev.rondo.storage.version.VectorClock}, is part of each stored row.
 * The replica's {@code VersionedUpdate} advances it.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.cluster.vectorclock;

import org.jspecify.annotations.NullMarked;
