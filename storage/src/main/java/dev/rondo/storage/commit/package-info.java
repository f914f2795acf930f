/**
 * Makes changes durable. They are appended to the {@link dev.rondo.storage.commit.OpenBatch}, which
 * the {@link dev.rondo.storage.commit.CommitQueue} writes to the log as one frame. Changes wait
 * while the disk is behind, and are refused when it is full.
 *
 * <p>In this module it may use {@code bodies}, {@code bytes}, {@code change}, {@code counts},
 * {@code entry}, {@code key}, {@code log}, {@code store} and {@code threads}.
 */
@NullMarked
package dev.rondo.storage.commit;

import org.jspecify.annotations.NullMarked;
