/**
 * SORT and SORT_RO, which work on lists, sets and sorted sets, and read other keys by patterns.
 *
 * <p>{@link dev.rondo.server.command.sort.SortCommands} declares and runs them, {@link
 * dev.rondo.server.command.sort.SortQuery} holds the parsed arguments, and {@link
 * dev.rondo.server.command.sort.Sorting} sorts what it reads from a transaction.
 */
@NullMarked
package dev.rondo.server.command.sort;

import org.jspecify.annotations.NullMarked;
