/**
 * The command line: {@code rondo server}, and the commands that talk to a running node or print
 * something, such as {@code status}, {@code leave}, {@code backup} and {@code config}.
 *
 * <p>{@link dev.rondo.server.tools.cli.RondoCli} is the root. The exit code is 0, 1 (the command
 * failed, and one line on standard error gives the reason) or 2 (wrong usage); {@code doctor} has
 * two more. Standard output is meant for scripts. {@link dev.rondo.server.tools.cli.NodeStarter}
 * starts the node, so this package does not create one itself.
 *
 * <p>In this module it may use {@code backup}, {@code bench}, {@code bulk}, {@code capacity},
 * {@code client}, {@code command}, {@code config}, {@code doctor}, {@code json}, {@code metrics},
 * {@code migration}, {@code net}, {@code rdb}, {@code reply}, {@code restore}, {@code sizing} and
 * {@code tls}.
 */
@NullMarked
package dev.rondo.server.tools.cli;

import org.jspecify.annotations.NullMarked;
