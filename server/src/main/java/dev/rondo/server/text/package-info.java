/**
 * Algorithms on the bytes of a value: glob patterns, numbers as text, bit strings, bit fields,
 * index ranges and the longest common subsequence, each as Redis documents it. {@link
 * dev.rondo.server.text.Arguments} is the cursor with which all commands read their options.
 *
 * <p>All functions but those of the cursor are pure and may be called from any thread. They do not
 * change the arrays they are given, and return new ones. The package uses no other package of the
 * project.
 *
 * <p>An invalid argument raises {@link dev.rondo.server.text.InvalidValueException}, whose message
 * is the complete error text for the client.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.server.text;

import org.jspecify.annotations.NullMarked;
