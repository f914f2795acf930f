/**
 * How commands are declared and found.
 *
 * <p>A {@link dev.rondo.server.command.table.CommandSpec} declares a command: its name, number of
 * arguments, flags, keys, documentation and handler. The {@link
 * dev.rondo.server.command.table.CommandTable} holds all declarations, and makes a {@link
 * dev.rondo.server.command.table.Command} of a request.
 */
@NullMarked
package dev.rondo.server.command.table;

import org.jspecify.annotations.NullMarked;
