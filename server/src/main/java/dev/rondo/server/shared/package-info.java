/**
 * The common parts of the catalogs that are replicated to all nodes: libraries of functions, users,
 * and the logbook. Each change has a {@link dev.rondo.server.shared.Stamp}, and the later change
 * wins. A node sends its catalog to the others through an {@link dev.rondo.server.shared.Exchange}.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.server.shared;

import org.jspecify.annotations.NullMarked;
