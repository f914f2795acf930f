/**
 * Decides which consistency level a request has, when the request, its connection, its user, its
 * keys and the server set different ones.
 *
 * <p>A {@link dev.rondo.server.consistency.ConsistencyChoice} is what one of them sets. A {@link
 * dev.rondo.server.consistency.ConsistencyRule} sets it for a user or a pattern of keys, and {@link
 * dev.rondo.server.consistency.ConsistencyPolicy} decides. All are immutable values; the package
 * does not use commands, sessions or settings.
 *
 * <p>In this module it may use {@code text}.
 */
@NullMarked
package dev.rondo.server.consistency;

import org.jspecify.annotations.NullMarked;
