/**
 * What a handler answers, and where the answer goes.
 *
 * <p>A {@link dev.rondo.server.command.replies.Reply} is written at once, a {@link
 * dev.rondo.server.command.replies.LongReply} item by item. A {@link
 * dev.rondo.server.command.replies.ReplyTarget} takes it: a connection, EXEC's array, a script or
 * another node. {@link dev.rondo.server.command.replies.ErrorReplies} turns failures into replies.
 */
@NullMarked
package dev.rondo.server.command.replies;

import org.jspecify.annotations.NullMarked;
