/**
 * The value under a key: an immutable {@link dev.rondo.storage.entry.Entry} and its elements, how
 * two versions are merged, what a write changed, and the bytes of both ({@code storage/FORMAT.md}).
 *
 * <p>May use {@code bytes}, {@code key}, {@code version}, and {@code tree} for large collections.
 */
@NullMarked
package dev.rondo.storage.entry;

import org.jspecify.annotations.NullMarked;
