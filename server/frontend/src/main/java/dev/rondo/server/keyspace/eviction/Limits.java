package dev.rondo.server.keyspace.eviction;

import dev.rondo.server.config.EvictionPolicy;
import dev.rondo.server.config.EvictionRule;
import dev.rondo.server.redis.syntax.GlobPattern;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The limits of the stored data, and the policies of eviction. Immutable.
 *
 * <p>A limit has a scope: one database, or all together. The policy of a key is that of the first
 * pattern that it matches, else that of its database, else the general one.
 */
public final class Limits {
  /** The scope of {@code maxmemory}. Every other scope is the number of a database. */
  static final int ALL_DATABASES = -1;

  private record Pattern(GlobPattern glob, EvictionPolicy policy) {}

  private final long maxBytes;
  private final long[] maxBytesOf;
  private final EvictionPolicy[] policyOf;
  private final List<Pattern> patterns;
  private final int[] scopes;

  /**
   * @param databases the number of databases
   * @param maxBytes the limit of all databases together; 0 for none
   * @param policy the general policy
   * @param ofDatabases rules for databases; the first one decides
   * @param ofPatterns rules for patterns; the first one that a key matches decides
   */
  public Limits(
      int databases,
      long maxBytes,
      EvictionPolicy policy,
      List<EvictionRule> ofDatabases,
      List<EvictionRule> ofPatterns) {
    this.maxBytes = maxBytes;
    this.maxBytesOf = new long[databases];
    this.policyOf = new EvictionPolicy[databases];
    Arrays.fill(policyOf, policy);
    for (int i = ofDatabases.size() - 1; i >= 0; i--) {
      EvictionRule rule = ofDatabases.get(i);
      int database = Integer.parseInt(rule.subject());
      if (database < databases) {
        maxBytesOf[database] = rule.maxBytes();
        policyOf[database] = rule.policy() == null ? policy : rule.policy();
      }
    }
    this.patterns =
        ofPatterns.stream()
            .map(rule ->
                new Pattern(
                    GlobPattern.compile(rule.subject().getBytes(StandardCharsets.UTF_8)),
                    rule.policy() == null ? policy : rule.policy()))
            .toList();
    this.scopes =
        IntStream.concat(IntStream.range(0, databases), IntStream.of(ALL_DATABASES))
            .filter(scope -> maxBytes(scope) > 0)
            .toArray();
  }

  /** The scopes that have a limit, that of all databases last; must not be changed. */
  int[] scopes() {
    return scopes;
  }

  /** The limit of a scope, 0 for none. */
  public long maxBytes(int scope) {
    return scope == ALL_DATABASES ? maxBytes : maxBytesOf[scope];
  }

  /** By how many bytes a scope exceeds its limit; 0 when it does not, or has none. */
  long excessBytes(Store store, int scope) {
    long limit = maxBytes(scope);
    if (limit == 0) {
      return 0;
    }
    return Math.max(0, (scope == ALL_DATABASES ? bytes(store) : store.bytes(scope)) - limit);
  }

  /** The total size of all databases, in bytes. */
  long bytes(Store store) {
    return bytes(store, maxBytesOf.length);
  }

  /** The total size of a store's first {@code databases} databases, in bytes. */
  public static long bytes(Store store, int databases) {
    long bytes = 0;
    for (int database = 0; database < databases; database++) {
      bytes += store.bytes(database);
    }
    return bytes;
  }

  /** Whether any scope holds more than its limit. */
  public boolean areExceeded(Store store) {
    return Arrays.stream(scopes).anyMatch(scope -> excessBytes(store, scope) > 0);
  }

  /** Whether a scope may have evictable keys; uses counters only. */
  boolean mayEvictAny(Store store, int scope) {
    if (scope != ALL_DATABASES) {
      return mayEvictAnyOf(store, scope);
    }
    for (int database = 0; database < policyOf.length; database++) {
      if (mayEvictAnyOf(store, database)) {
        return true;
      }
    }
    return false;
  }

  private boolean mayEvictAnyOf(Store store, int database) {
    if (store.size(database) == 0) {
      return false;
    }
    boolean anyExpiry = store.sizeWithExpiry(database) > 0;
    return policyOf[database].mayEvictAny(anyExpiry)
        || patterns.stream().anyMatch(pattern -> pattern.policy().mayEvictAny(anyExpiry));
  }

  /** The policy for a key. */
  EvictionPolicy policyOf(Key key) {
    for (Pattern pattern : patterns) {
      if (pattern.glob().matches(key.bytes())) {
        return pattern.policy();
      }
    }
    return policyOf[key.database()];
  }

  /** Whether any policy uses the frequency of keys. */
  boolean countUses() {
    return Stream.concat(Arrays.stream(policyOf), patterns.stream().map(Pattern::policy))
        .anyMatch(policy -> policy.order() == EvictionPolicy.Order.FREQUENCY);
  }
}
