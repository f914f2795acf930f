/**
 * Text as Redis reads and writes it: numbers, glob patterns, index ranges and text files. {@code
 * Arguments} is the cursor with which all commands read their options. Everything else may be
 * called from any thread.
 *
 * <p>An invalid argument raises {@code InvalidValueException}, whose message is the complete error
 * text for the client.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.server.redis.syntax;

import org.jspecify.annotations.NullMarked;
