/**
 * Keeps the stored data within {@code maxmemory} and the limits of single databases.
 *
 * <p>{@link dev.rondo.server.keyspace.eviction.Limits} holds the limits and policies. The
 * dispatcher asks {@link dev.rondo.server.keyspace.eviction.MaxMemory} before a command that adds
 * data. {@link dev.rondo.server.keyspace.eviction.Evictor} deletes keys in the background: it reads
 * some rows at a random position of the ring, and deletes those that the policy ranks first.
 *
 * <p>In this module it may use {@code command}, {@code config} and {@code syntax}.
 */
@NullMarked
package dev.rondo.server.keyspace.eviction;

import org.jspecify.annotations.NullMarked;
