package dev.rondo.server.config.consistency;

/**
 * The consistency levels configured for a key pattern or a user.
 *
 * @param subject a glob pattern of keys, or a user's name
 */
public record ConsistencyRule(String subject, ConsistencyChoice choice) {}
