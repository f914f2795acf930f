package dev.rondo.server.redis.lua;

/**
 * What an interpreter offers to scripts; constant during its life.
 *
 * @param version what {@code redis.REDIS_VERSION} is, such as 7.2.0
 */
public record Dialect(String version) {}
