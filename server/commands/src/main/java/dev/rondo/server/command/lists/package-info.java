/**
 * Commands on lists (Redis command group "list").
 *
 * <p>{@link dev.rondo.server.command.lists.ListCommands} declares them. {@link
 * dev.rondo.server.command.lists.ListItems} reads an entry as items in their order, or fails with
 * WRONGTYPE, and turns changes of items into changes of elements.
 *
 * <p>The handlers use the keyspace, entries and the algorithms of {@code
 * dev.rondo.server.redis.syntax}; they have no clock, thread or settings of their own.
 */
@NullMarked
package dev.rondo.server.command.lists;

import org.jspecify.annotations.NullMarked;
