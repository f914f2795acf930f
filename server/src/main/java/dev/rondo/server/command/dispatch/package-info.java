/**
 * The checks before a command runs.
 *
 * <p>The {@link dev.rondo.server.command.dispatch.Dispatcher} applies the {@link
 * dev.rondo.server.command.dispatch.CommandChecks}, queues commands inside MULTI, and runs the
 * others. {@link dev.rondo.server.command.dispatch.CommandReports} records them. The interfaces
 * here are what these need from a node: routing, the data limit, and statistics.
 */
@NullMarked
package dev.rondo.server.command.dispatch;

import org.jspecify.annotations.NullMarked;
