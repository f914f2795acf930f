/**
 * Writes that other nodes miss: the interface of their store, and their bytes.
 *
 * <p>In this module it may use {@code bytes} and {@code key}.
 */
@NullMarked
package dev.rondo.storage.hint;

import org.jspecify.annotations.NullMarked;
