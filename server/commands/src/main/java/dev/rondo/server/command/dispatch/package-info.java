/**
 * The checks before a command runs.
 *
 * <p>The {@link dev.rondo.server.command.dispatch.Dispatcher} applies the {@link
 * dev.rondo.server.command.dispatch.CommandChecks}, queues commands inside MULTI, and runs the
 * others. {@link dev.rondo.server.command.dispatch.CommandReports} records them. The interfaces
 * here are what these need from a node: routing, blocking, the data limit, and statistics. A
 * running command sees the dispatcher only as a {@link
 * dev.rondo.server.command.dispatch.CommandContext}.
 */
@NullMarked
package dev.rondo.server.command.dispatch;

import org.jspecify.annotations.NullMarked;
