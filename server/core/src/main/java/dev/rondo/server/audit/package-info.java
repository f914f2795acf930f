/**
 * The files of the audit log; {@code docs/operating/AUDIT.md} has their format.
 *
 * <p>In this module it may use {@code json}.
 */
@NullMarked
package dev.rondo.server.audit;

import org.jspecify.annotations.NullMarked;
