/**
 * What is kept up to date with each change, so that no rows have to be read for it: the sizes of
 * databases and slots, Merkle leaves, and the events up to which slots are settled.
 *
 * <p>In this module it may use {@code change}, {@code entry}, {@code key} and {@code store}.
 */
@NullMarked
package dev.rondo.storage.counts;

import org.jspecify.annotations.NullMarked;
