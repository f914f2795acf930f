/**
 * What a node does when the store's sweeper finds an expired key, or a hash with expired fields.
 *
 * <p>In this module it may use {@code command} and {@code session}.
 */
@NullMarked
package dev.rondo.server.keyspace.expiry;

import org.jspecify.annotations.NullMarked;
