/**
 * The pages of large collections: their ids, their cache, snapshots for long reads, and drafts.
 *
 * <p>In this module it may use {@code change}, {@code entry}, {@code key}, {@code store}, {@code
 * table} and {@code tree}.
 */
@NullMarked
package dev.rondo.storage.pages;

import org.jspecify.annotations.NullMarked;
