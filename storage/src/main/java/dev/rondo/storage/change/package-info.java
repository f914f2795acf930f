/**
 * What the layers of the store pass to each other: a {@link dev.rondo.storage.change.RowChange} and
 * the other operations of a batch, the locks under which they are made, and the map from logical
 * databases to physical ones.
 *
 * <p>In this module it may use {@code entry}, {@code key}, {@code store}, {@code tree} and {@code
 * version}.
 */
@NullMarked
package dev.rondo.storage.change;

import org.jspecify.annotations.NullMarked;
