/**
 * Decides whether the limits of stored data are in force, and reports them. The package {@code
 * eviction} enforces them.
 *
 * <p>In this module it may use {@code commands}, {@code config}, {@code doctor}, {@code eviction}
 * and {@code metrics}.
 */
@NullMarked
package dev.rondo.server.admin.limits;

import org.jspecify.annotations.NullMarked;
