/**
 * A whole node. {@link dev.rondo.server.Main} starts the process, and {@code node} creates all
 * parts and connects them.
 *
 * <p>The way of a command: {@code net} receives it, the dispatcher in {@code command} checks it,
 * {@code routing} sends it to another node if necessary, and a handler in a package below {@code
 * command} runs it on the keyspace of {@code dev.rondo.cluster}.
 *
 * <p>Around that: {@code session} and {@code consistency} hold what a client has set; {@code
 * config} the settings; {@code metrics} and {@code load} what can be observed; {@code blocking},
 * {@code tracking}, {@code events}, {@code script}, {@code functions}, {@code eviction}, {@code
 * acl}, {@code tls}, {@code migration} and {@code backup} one feature each; {@code shared} the
 * catalogs that nodes exchange; {@code cli} the command line; {@code text}, {@code rdb} and {@code
 * lua} algorithms, formats and the script interpreter.
 *
 * <p>This package uses {@code cli} and {@code node}, and no other package uses it.
 */
@NullMarked
package dev.rondo.server;

import org.jspecify.annotations.NullMarked;
