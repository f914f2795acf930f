/**
 * Commands on hashes (Redis command group "hash").
 *
 * <p>{@link dev.rondo.server.command.hashes.HashCommands} declares them. {@link
 * dev.rondo.server.command.hashes.Hash} reads an entry as fields, or fails with WRONGTYPE. It hides
 * expired fields; the next write to the hash removes them.
 *
 * <p>The handlers use the keyspace, entries and the algorithms of {@code
 * dev.rondo.server.redis.syntax}. A clock and randomness are passed to the constructor.
 */
@NullMarked
package dev.rondo.server.command.hashes;

import org.jspecify.annotations.NullMarked;
