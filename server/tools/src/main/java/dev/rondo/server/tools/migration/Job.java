package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.bulk.Sleeper;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.Pace;
import java.time.InstantSource;

/**
 * What a task of a migration is given.
 *
 * @param target any node of it
 * @param extraKeys what to do with keys that the source never had
 * @param targetIsEmpty whether the target had no keys at the beginning
 * @param copiesFunctions whether this task copies the function libraries
 * @param retryLimitMillis how long an unreachable server is waited for
 */
record Job(
    ServerAddress target,
    Selection selection,
    ExtraKeys extraKeys,
    boolean targetIsEmpty,
    boolean copiesFunctions,
    long retryLimitMillis,
    Pace pace,
    Problems problems,
    InstantSource clock,
    Sleeper sleeper) {
  RetryPolicy newRetryPolicy() {
    return new RetryPolicy(retryLimitMillis, clock, sleeper);
  }
}
