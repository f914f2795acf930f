/**
 * How the entries, groups and consumers of a stream are encoded as elements.
 *
 * <p>In this module it may use {@code bytes}.
 */
@NullMarked
package dev.rondo.storage.stream;

import org.jspecify.annotations.NullMarked;
