/**
 * Bulk loading. Import, export, restore and the load of a dump file are different sources for one
 * {@link dev.rondo.server.redis.bulk.BatchWriter}, which pipelines their commands to a {@link
 * dev.rondo.server.redis.bulk.BatchTarget}: usually a server that a tool is connected to.
 *
 * <p>In this module it may use {@code rdb} and {@code reply}.
 */
@NullMarked
package dev.rondo.server.redis.bulk;

import org.jspecify.annotations.NullMarked;
