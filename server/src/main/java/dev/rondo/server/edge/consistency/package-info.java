/**
 * Decides which consistency level a request has, when the request, its connection, its user, its
 * keys and the server set different ones.
 *
 * <p>A {@link dev.rondo.server.edge.consistency.ConsistencyChoice} is what one of them sets. A
 * {@link dev.rondo.server.edge.consistency.ConsistencyRule} sets it for a user or a pattern of
 * keys, and {@link dev.rondo.server.edge.consistency.ConsistencyPolicy} decides. All are immutable
 * values; the package does not use commands, sessions or settings.
 *
 * <p>In this module it may use {@code syntax}.
 */
@NullMarked
package dev.rondo.server.edge.consistency;

import org.jspecify.annotations.NullMarked;
