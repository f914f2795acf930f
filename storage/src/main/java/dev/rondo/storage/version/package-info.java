/**
 * What orders writes: dots, vector clocks and hybrid time.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.storage.version;

import org.jspecify.annotations.NullMarked;
