/**
 * The threads of a store, behind an interface, so that a simulator can run it without any.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.storage.threads;

import org.jspecify.annotations.NullMarked;
