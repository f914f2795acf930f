/**
 * The resources of a node's process: threads, small files, native libraries and the heap. {@code
 * Resources} closes them in reverse order.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.server.process;

import org.jspecify.annotations.NullMarked;
