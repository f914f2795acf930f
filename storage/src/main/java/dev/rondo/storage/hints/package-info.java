/**
 * The writes that other nodes miss: {@link dev.rondo.storage.hints.HintLog}, with one {@code
 * TargetHints} for each node. They go through the open batch as rows do.
 *
 * <p>In this module it may use {@code change}, {@code commit}, {@code key}, {@code store}, {@code
 * table} and {@code threads}.
 */
@NullMarked
package dev.rondo.storage.hints;

import org.jspecify.annotations.NullMarked;
