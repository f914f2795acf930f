/**
 * The client with which the tools talk to Rondo and to Redis: {@link
 * dev.rondo.server.tools.client.RedisConnection}. It speaks version 2 of the protocol, and reads
 * replies with Netty's codec. {@link dev.rondo.server.tools.client.ConnectionLoop} is the
 * non-blocking client of the load generator. {@code Server} is the source or the destination of a
 * bulk copy.
 *
 * <p>In this module it may use {@code bulk}, {@code rdb} and {@code reply}.
 */
@NullMarked
package dev.rondo.server.tools.client;

import org.jspecify.annotations.NullMarked;
