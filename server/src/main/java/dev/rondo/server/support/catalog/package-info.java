/**
 * The common parts of the catalogs that are replicated to all nodes: libraries of functions, users,
 * and the logbook. Each change has a {@link dev.rondo.server.support.catalog.Stamp}, and the later
 * change wins. A node sends its catalog to the others through an {@link
 * dev.rondo.server.support.catalog.Exchange}.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.server.support.catalog;

import org.jspecify.annotations.NullMarked;
