/**
 * What blocking commands have in common.
 *
 * <p>A declaration says with {@link dev.rondo.server.command.waiting.Waiting} what its command
 * waits for. The handler makes one {@link dev.rondo.server.command.waiting.AttemptResult}. {@code
 * feature.blocking} has the queues of waiting clients, and makes the further attempts.
 */
@NullMarked
package dev.rondo.server.command.waiting;

import org.jspecify.annotations.NullMarked;
