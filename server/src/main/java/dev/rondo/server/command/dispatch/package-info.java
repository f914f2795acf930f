/**
 * The checks before a command runs.
 *
 * <p>The {@link dev.rondo.server.command.dispatch.Dispatcher} makes them in Redis's order, queues
 * commands inside MULTI, and runs the others. The interfaces here are what it needs from a node:
 * routing, the limit of the data, and statistics.
 */
@NullMarked
package dev.rondo.server.command.dispatch;

import org.jspecify.annotations.NullMarked;
