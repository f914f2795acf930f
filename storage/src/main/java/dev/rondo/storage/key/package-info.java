/**
 * The name of an entry, and the slot that it belongs to.
 *
 * <p>In this module it may use {@code bytes}.
 */
@NullMarked
package dev.rondo.storage.key;

import org.jspecify.annotations.NullMarked;
