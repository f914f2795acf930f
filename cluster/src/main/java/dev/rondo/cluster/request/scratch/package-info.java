/**
 * Work that runs without locks, on a private copy of its keys: a {@link
 * dev.rondo.cluster.request.scratch.ScratchView}. An {@link
 * dev.rondo.cluster.request.scratch.OpenTransaction} fills the view, and commits its changes unless
 * the keys have changed meanwhile. This package has the implementation for a single node, and
 * {@code transaction} has the one for a cluster. In a {@link
 * dev.rondo.cluster.request.scratch.GroupCommit}, several transactions share one view and one
 * commit.
 *
 * <p>In this module it may use {@code keyspace} and {@code replica}.
 */
@NullMarked
package dev.rondo.cluster.request.scratch;

import org.jspecify.annotations.NullMarked;
