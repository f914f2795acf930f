/**
 * The commit log: files of frames, each with a checksum. The package does not interpret the content
 * of frames.
 *
 * <p>{@link dev.rondo.storage.log.CommitLog} appends frames and fsyncs them. {@link
 * dev.rondo.storage.log.LogReader} reads the log after a restart and distinguishes an incomplete
 * end, as a crash leaves it, from corruption. The format is specified in {@code storage/FORMAT.md},
 * "Commit log".
 *
 * <p>In this module it may use {@code bytes} and {@code files}.
 */
@NullMarked
package dev.rondo.storage.log;

import org.jspecify.annotations.NullMarked;
