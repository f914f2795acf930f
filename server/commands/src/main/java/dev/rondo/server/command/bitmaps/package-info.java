/**
 * Commands that use a string as an array of bits or small integers (Redis command group "bitmap").
 *
 * <p>{@link dev.rondo.server.command.bitmaps.BitmapCommands} declares them. The algorithms are in
 * {@code dev.rondo.server.redis.syntax}. The package uses {@code command.strings}, because a bitmap
 * is a string.
 */
@NullMarked
package dev.rondo.server.command.bitmaps;

import org.jspecify.annotations.NullMarked;
