/**
 * What blocking commands have in common.
 *
 * <p>A declaration says with {@link dev.rondo.server.command.waiting.Waiting} what its command
 * waits for. The handler makes one {@link dev.rondo.server.command.waiting.AttemptResult}, and a
 * {@link dev.rondo.server.command.waiting.BlockingCall} repeats it. The queues of waiting clients
 * are in {@code blocking}.
 */
@NullMarked
package dev.rondo.server.command.waiting;

import org.jspecify.annotations.NullMarked;
