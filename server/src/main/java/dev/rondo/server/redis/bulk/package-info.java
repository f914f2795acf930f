/**
 * Bulk loading. Import, export, restore and the load of a dump file are different sources for one
 * {@link dev.rondo.server.redis.bulk.BatchWriter}, which pipelines their commands to a {@link
 * dev.rondo.server.redis.bulk.Destination}: usually a {@link dev.rondo.server.redis.bulk.Server}.
 *
 * <p>In this module it may use {@code client} and {@code rdb}.
 */
@NullMarked
package dev.rondo.server.redis.bulk;

import org.jspecify.annotations.NullMarked;
