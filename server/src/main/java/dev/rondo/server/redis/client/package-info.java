/**
 * The client with which the tools talk to Rondo and to Redis: {@link
 * dev.rondo.server.redis.client.RedisConnection}. It speaks version 2 of the protocol, and reads
 * replies with Netty's codec. {@link dev.rondo.server.redis.client.ClientLoop} is the non-blocking
 * client of the load generator.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.server.redis.client;

import org.jspecify.annotations.NullMarked;
