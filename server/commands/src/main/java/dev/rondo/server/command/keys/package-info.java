/**
 * Commands on keys of any type: existence, expiry, OBJECT, and whole databases. {@link
 * dev.rondo.server.command.keys.KeyCommands} lists them, with those of {@code copy}, {@code dump},
 * {@code durability} and {@code scan}.
 */
@NullMarked
package dev.rondo.server.command.keys;

import org.jspecify.annotations.NullMarked;
