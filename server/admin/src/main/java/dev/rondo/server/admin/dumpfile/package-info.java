/**
 * Takes over the data directory of a Redis: {@code RedisFiles} decides whether its dump file is
 * loaded, and {@code DumpLoader} loads it. {@code StaleDump} keeps backup jobs from copying it
 * later.
 *
 * <p>In this module it may use {@code acl}, {@code bulk}, {@code command}, {@code config}, {@code
 * rdb}, {@code reply} and {@code session}.
 */
@NullMarked
package dev.rondo.server.admin.dumpfile;

import org.jspecify.annotations.NullMarked;
