package dev.rondo.server.config.consistency;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.server.redis.syntax.GlobPattern;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The consistency levels of users, key patterns and the server, in that order of precedence.
 * Immutable.
 *
 * <p>A key uses the first pattern that it matches. A command with several keys uses the strictest
 * level among them, separately for reads and writes.
 *
 * <p>If a pattern sets {@link Level.Named#SERIAL}, nothing can lower it, because a lock is only
 * safe if all requests use that level.
 */
public final class ConsistencyPolicy {
  /** The source name of a level that comes from the server's defaults. */
  public static final String SERVER = "server";

  /**
   * A level and its source.
   *
   * @param by {@code user <name>}, {@code pattern <glob>} or {@link #SERVER}
   */
  public record Decision(Level level, String by) {}

  private record Pattern(GlobPattern glob, ConsistencyRule rule) {}

  private final Consistency server;
  private final List<ConsistencyRule> users;
  private final List<Pattern> patterns;
  private final List<Pattern> deletions;
  private final List<Pattern> counters;
  private final Comparator<Level> strictness;
  private final boolean hasSerialKeys;
  private final ConsistencyChoice ofReadOnly;

  /**
   * @param server the default levels
   * @param users the choices of users by their names
   * @param patterns the choices of key patterns; the first match wins
   * @param replicas N
   * @param ofReadOnly what READONLY chooses
   */
  public ConsistencyPolicy(
      Consistency server,
      List<ConsistencyRule> users,
      List<ConsistencyRule> patterns,
      int replicas,
      ConsistencyChoice ofReadOnly) {
    this.ofReadOnly = ofReadOnly;
    this.server = server;
    this.users = List.copyOf(users);
    this.patterns = compiled(patterns, rule -> !rule.choice().equals(ConsistencyChoice.NONE));
    this.deletions = compiled(patterns, rule -> rule.hasFinalDeletion() != null);
    this.counters = compiled(patterns, rule -> rule.sumsCounters() != null);
    this.strictness = Level.byStrictness(replicas);
    this.hasSerialKeys =
        patterns.stream()
            .map(ConsistencyRule::choice)
            .anyMatch(choice -> isSerial(choice.read()) || isSerial(choice.write()));
  }

  private static List<Pattern> compiled(
      List<ConsistencyRule> rules, Predicate<ConsistencyRule> isWanted) {
    return rules.stream()
        .filter(isWanted)
        .map(rule ->
            new Pattern(GlobPattern.compile(rule.subject().getBytes(StandardCharsets.UTF_8)), rule))
        .toList();
  }

  /** A policy with only the server's defaults. */
  public static ConsistencyPolicy of(Consistency server) {
    return new ConsistencyPolicy(server, List.of(), List.of(), 1, ConsistencyChoice.NONE);
  }

  /** The levels that READONLY chooses. */
  public ConsistencyChoice ofReadOnly() {
    return ofReadOnly;
  }

  /** The levels that are set for a user. */
  public ConsistencyChoice ofUser(String name) {
    for (ConsistencyRule rule : users) {
      if (rule.subject().equals(name)) {
        return rule.choice();
      }
    }
    return ConsistencyChoice.NONE;
  }

  /** Whether key patterns can affect a request with this choice. */
  public boolean dependsOnKeys(ConsistencyChoice requested) {
    return hasSerialKeys || (!patterns.isEmpty() && !requested.isComplete());
  }

  /**
   * The effective consistency of a request.
   *
   * @param requested the choice of request, connection and user
   * @param keys the request's keys
   */
  public Consistency decide(ConsistencyChoice requested, List<byte[]> keys) {
    if (!dependsOnKeys(requested) || keys.isEmpty()) {
      return requested.orElse(server);
    }
    Consistency chosen = requested.orElse(new Consistency(read(keys).level(), write(keys).level()));
    if (hasSerialKeys) {
      for (byte[] key : keys) {
        chosen = withSerialKey(chosen, key);
      }
    }
    return chosen;
  }

  /** Whether a pattern demands SERIAL for some keys. */
  public boolean hasSerialKeys() {
    return hasSerialKeys;
  }

  /** The levels of a request that also uses these keys: SERIAL where their patterns demand it. */
  public Consistency withSerialKeys(Consistency levels, Collection<Key> keys) {
    Consistency needed = levels;
    if (hasSerialKeys) {
      for (Key key : keys) {
        needed = withSerialKey(needed, key.bytes());
      }
    }
    return needed;
  }

  /** SERIAL also replaces ALL, which fallback nodes can satisfy on both sides of a partition. */
  private Consistency withSerialKey(Consistency levels, byte[] key) {
    Level read = ofKey(key, ConsistencyChoice::read, server.read()).level();
    Level write = ofKey(key, ConsistencyChoice::write, server.write()).level();
    return new Consistency(
        isSerial(read) ? read : levels.read(), isSerial(write) ? write : levels.write());
  }

  private static boolean isSerial(@Nullable Level level) {
    return level == Level.Named.SERIAL;
  }

  /** The level of a read without a choice by request, connection or user, and its source. */
  public Decision read(List<byte[]> keys) {
    return strictest(keys, ConsistencyChoice::read, server.read());
  }

  /** As {@link #read}, for writes. */
  public Decision write(List<byte[]> keys) {
    return strictest(keys, ConsistencyChoice::write, server.write());
  }

  /**
   * Whether the first matching rule about deletions makes those of a key final; null for no rule.
   */
  public @Nullable Boolean hasFinalDeletion(byte[] key) {
    return firstChoice(deletions, key, ConsistencyRule::hasFinalDeletion);
  }

  /**
   * Whether the first matching rule about counters makes the increments of a key add up; null for
   * no rule.
   */
  public @Nullable Boolean sumsCounters(byte[] key) {
    return firstChoice(counters, key, ConsistencyRule::sumsCounters);
  }

  private static @Nullable Boolean firstChoice(
      List<Pattern> rules, byte[] key, Function<ConsistencyRule, @Nullable Boolean> choice) {
    for (Pattern pattern : rules) {
      if (pattern.glob().matches(key)) {
        return choice.apply(pattern.rule());
      }
    }
    return null;
  }

  private Decision strictest(
      List<byte[]> keys, Function<ConsistencyChoice, @Nullable Level> part, Level fallback) {
    Decision strictest = null;
    for (byte[] key : keys) {
      Decision next = ofKey(key, part, fallback);
      if (hasSerialKeys && isSerial(next.level())) {
        return next; // see withSerialKey
      }
      if (strictest == null || strictness.compare(next.level(), strictest.level()) > 0) {
        strictest = next;
      }
    }
    return strictest == null ? new Decision(fallback, SERVER) : strictest;
  }

  private Decision ofKey(
      byte[] key, Function<ConsistencyChoice, @Nullable Level> part, Level fallback) {
    for (Pattern pattern : patterns) {
      if (pattern.glob().matches(key)) {
        Level level = part.apply(pattern.rule().choice());
        return level == null
            ? new Decision(fallback, SERVER)
            : new Decision(level, "pattern " + pattern.rule().subject());
      }
    }
    return new Decision(fallback, SERVER);
  }
}
