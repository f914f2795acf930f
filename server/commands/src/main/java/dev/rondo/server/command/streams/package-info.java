/**
 * Commands on streams (Redis command group "stream").
 *
 * <p>{@link dev.rondo.server.command.streams.StreamCommands} declares them. {@link
 * dev.rondo.server.command.streams.StreamView} and {@link
 * dev.rondo.server.command.streams.GroupView} read an entry as stream entries, groups and pending
 * entries, or fail with WRONGTYPE. {@link dev.rondo.server.command.streams.StreamEdits} and {@link
 * dev.rondo.server.command.streams.GroupEdits} turn changes into changes of elements, whose layout
 * is in {@link dev.rondo.storage.stream.StreamKeys}.
 *
 * <p>A stream is a map like every collection, so merging needs no special rules. Values that only
 * grow, such as the last id, are read as the highest of their siblings.
 */
@NullMarked
package dev.rondo.server.command.streams;

import org.jspecify.annotations.NullMarked;
