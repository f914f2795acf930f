/**
 * Replies as a client sees them: a {@code RedisValue}, or an error with the address of the server
 * that sent it.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.server.redis.reply;

import org.jspecify.annotations.NullMarked;
