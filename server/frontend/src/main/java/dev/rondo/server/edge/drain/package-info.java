/**
 * Sends clients and work to other nodes before a graceful shutdown.
 *
 * <p>In this module it may use {@code command}, {@code config} and {@code session}.
 */
@NullMarked
package dev.rondo.server.edge.drain;

import org.jspecify.annotations.NullMarked;
