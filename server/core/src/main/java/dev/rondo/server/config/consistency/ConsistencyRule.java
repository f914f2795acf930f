package dev.rondo.server.config.consistency;

import org.jspecify.annotations.Nullable;

/**
 * The consistency levels configured for a key pattern or a user.
 *
 * @param subject a glob pattern of keys, or a user's name
 * @param hasFinalDeletion whether a deletion of the keys beats concurrent updates in other regions;
 *     null if the rule does not say
 * @param sumsCounters whether the increments of the keys in all regions add up; null if the rule
 *     does not say
 */
public record ConsistencyRule(
    String subject,
    ConsistencyChoice choice,
    @Nullable Boolean hasFinalDeletion,
    @Nullable Boolean sumsCounters) {}
