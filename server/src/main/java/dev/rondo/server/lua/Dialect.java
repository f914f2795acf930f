package dev.rondo.server.lua;

/**
 * What an interpreter offers to scripts; constant during its life.
 *
 * @param version what {@code redis.REDIS_VERSION} is, such as 7.2.0
 * @param hasClock whether {@code os.clock} exists; not while a cluster has nodes without it
 */
public record Dialect(String version, boolean hasClock) {}
