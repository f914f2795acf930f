/**
 * Decides which consistency level a request has, when the request, its connection, its user, its
 * keys and the server set different ones.
 *
 * <p>A {@link dev.rondo.server.config.consistency.ConsistencyChoice} is what one of them sets. A
 * {@link dev.rondo.server.config.consistency.ConsistencyRule} sets it for a user or a pattern of
 * keys, and {@link dev.rondo.server.config.consistency.ConsistencyPolicy} decides. All are
 * immutable values; the package does not use commands, sessions or settings.
 */
@NullMarked
package dev.rondo.server.config.consistency;

import org.jspecify.annotations.NullMarked;
