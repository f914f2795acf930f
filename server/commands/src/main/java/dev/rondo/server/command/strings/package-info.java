/**
 * Commands on strings (Redis command group "string").
 *
 * <p>{@link dev.rondo.server.command.strings.StringCommands} declares them. {@link
 * dev.rondo.server.command.strings.Strings} reads an entry as a string, or fails with WRONGTYPE.
 *
 * <p>The handlers use the keyspace, entries and the algorithms of {@code
 * dev.rondo.server.redis.syntax}; they have no clock, thread or settings of their own.
 */
@NullMarked
package dev.rondo.server.command.strings;

import org.jspecify.annotations.NullMarked;
