/**
 * Commands: how they are declared, found, checked and run.
 *
 * <p>A command is declared in one place, as a {@link dev.rondo.server.command.table.CommandSpec}
 * with its name, number of arguments, flags, keys, documentation and handler. The {@link
 * dev.rondo.server.command.table.CommandTable} holds all of them. The {@link
 * dev.rondo.server.command.dispatch.Dispatcher}'s checks, the rules for MULTI, {@code COMMAND}, ACL
 * categories, metrics and {@code docs/reference/COMMANDS.md} follow from these declarations; no
 * other code compares names of commands.
 *
 * <p>A handler gets an {@link dev.rondo.server.command.Invocation}. It parses the arguments, passes
 * a pure function to the keyspace, and says how the result is written as a reply. It uses neither
 * Netty nor RocksDB, and runs unchanged on a single node, inside MULTI and in a cluster. The
 * handlers are in the packages below, one for each family of commands. Those of the administrative
 * commands are in {@code admin.commands}.
 *
 * <p>This package has what handlers use. Five packages below it serve all families: {@code table}
 * (declarations), {@code dispatch} (checks), {@code access} (permissions), {@code replies} and
 * {@code waiting} (blocking commands).
 *
 * <p>In this module it may use {@code acl}, {@code audit}, {@code config}, {@code lua}, {@code
 * metadata}, {@code rdb}, {@code session} and {@code syntax}.
 */
@NullMarked
package dev.rondo.server.command;

import org.jspecify.annotations.NullMarked;
