/**
 * The interface of a node's rows, {@link dev.rondo.storage.store.Store}, with its transactions,
 * scans, Merkle leaves and hints.
 *
 * <p>A change is a {@link dev.rondo.storage.store.Mutation}, applied under the key's lock. It is
 * durable after the next commit, which every event loop requests once in an iteration, before it
 * sends replies.
 *
 * <p>In this module it may use {@code background}, {@code bytes}, {@code entry}, {@code key} and
 * {@code version}.
 */
@NullMarked
package dev.rondo.storage.store;

import org.jspecify.annotations.NullMarked;
