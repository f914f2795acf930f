/**
 * Commands on streams (Redis command group "stream").
 *
 * <p>{@link dev.rondo.server.command.streams.StreamCommands} declares them. {@link
 * dev.rondo.server.command.streams.StreamView} and {@link
 * dev.rondo.server.command.streams.GroupView} read an entry as stream entries, groups and pending
 * entries, or fail with WRONGTYPE. {@link dev.rondo.server.command.streams.StreamEdits} and {@link
 * dev.rondo.server.command.streams.GroupEdits} turn changes into changes of elements, whose layout
 * is in {@link dev.rondo.storage.stream.StreamKeys}.
 */
@NullMarked
package dev.rondo.server.command.streams;

import org.jspecify.annotations.NullMarked;
