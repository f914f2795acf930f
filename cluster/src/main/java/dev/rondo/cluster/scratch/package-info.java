/**
 * Work that runs without locks, on a private copy of its keys: a {@link
 * dev.rondo.cluster.scratch.ScratchView}. An {@link dev.rondo.cluster.scratch.OpenTransaction}
 * fills the view, and commits its changes unless the keys have changed meanwhile. That of a single
 * node is here; {@code transaction} has that of a cluster. In a {@link
 * dev.rondo.cluster.scratch.GroupCommit}, several transactions share one view and one commit.
 *
 * <p>In this module it may use {@code keyspace} and {@code replica}.
 */
@NullMarked
package dev.rondo.cluster.scratch;

import org.jspecify.annotations.NullMarked;
