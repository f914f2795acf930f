/**
 * What orders writes: dots, vector clocks and hybrid time.
 *
 * <p>In this module it may use {@code bytes} and {@code key}.
 */
@NullMarked
package dev.rondo.storage.version;

import org.jspecify.annotations.NullMarked;
