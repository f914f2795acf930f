/**
 * How the entries, groups and consumers of a stream are encoded as elements. May use {@code bytes}.
 */
@NullMarked
package dev.rondo.storage.stream;

import org.jspecify.annotations.NullMarked;
