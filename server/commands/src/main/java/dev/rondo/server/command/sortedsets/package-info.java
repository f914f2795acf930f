/**
 * Commands on sorted sets (Redis command group "sorted-set").
 *
 * <p>{@link dev.rondo.server.command.sortedsets.SortedSetCommands} declares them. {@link
 * dev.rondo.server.command.sortedsets.SortedSet} reads an entry as members with scores in their
 * order, or fails with WRONGTYPE.
 *
 * <p>The handlers use the keyspace, entries and the algorithms of {@code
 * dev.rondo.server.redis.syntax}; they have no clock, thread or settings of their own. Randomness
 * is passed to the constructor.
 */
@NullMarked
package dev.rondo.server.command.sortedsets;

import org.jspecify.annotations.NullMarked;
