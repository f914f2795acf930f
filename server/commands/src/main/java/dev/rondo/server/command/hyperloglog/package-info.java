/**
 * Commands that count distinct elements approximately (Redis command group "hyperloglog").
 *
 * <p>The value is a string in Redis's own format, byte for byte, so GET, SET, DUMP and RESTORE can
 * copy it between servers. {@link dev.rondo.server.command.hyperloglog.HyperLogLog} reads and
 * writes the header. The registers after it are {@link
 * dev.rondo.server.command.hyperloglog.SparseRegisters} while few are set, and {@link
 * dev.rondo.server.command.hyperloglog.DenseRegisters} later.
 */
@NullMarked
package dev.rondo.server.command.hyperloglog;

import org.jspecify.annotations.NullMarked;
