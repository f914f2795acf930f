/**
 * What orders writes: the {@code RowVersion} of a row with its vector clock and its notes, the dots
 * of elements, and hybrid time.
 *
 * <p>In this module it may use {@code bytes} and {@code key}.
 */
@NullMarked
package dev.rondo.storage.version;

import org.jspecify.annotations.NullMarked;
