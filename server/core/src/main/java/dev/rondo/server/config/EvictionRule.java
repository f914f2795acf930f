package dev.rondo.server.config;

import org.jspecify.annotations.Nullable;

/**
 * The limit and policy of one database, or the policy of keys that match a pattern.
 *
 * @param subject the number of a database, or a glob pattern
 * @param maxBytes the limit of a database; 0 for none, as for patterns
 * @param policy null for {@code maxmemory-policy}
 */
public record EvictionRule(String subject, long maxBytes, @Nullable EvictionPolicy policy) {}
