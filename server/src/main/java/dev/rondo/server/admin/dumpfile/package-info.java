/**
 * Takes over the data directory of a Redis: {@code RedisFiles} decides whether its dump file is
 * loaded, and {@code DumpLoader} loads it.
 *
 * <p>In this module it may use {@code acl}, {@code command}, {@code config}, {@code consistency},
 * {@code rdb} and {@code session}.
 */
@NullMarked
package dev.rondo.server.admin.dumpfile;

import org.jspecify.annotations.NullMarked;
