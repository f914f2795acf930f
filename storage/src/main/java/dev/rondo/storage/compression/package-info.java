/**
 * Compresses the bodies of sessions with zstd and a shared dictionary. {@link
 * dev.rondo.storage.compression.Dictionaries} has a node's dictionaries: the <i>current</i> one,
 * which new bodies use, and the <i>retired</i> ones, which stay while rows need them. No other
 * package may use zstd. The formats are specified in {@code storage/FORMAT.md}, "Compression".
 *
 * <p>In this module it may use {@code bytes}, {@code entry}, {@code files}, {@code key} and {@code
 * log}.
 */
@NullMarked
package dev.rondo.storage.compression;

import org.jspecify.annotations.NullMarked;
