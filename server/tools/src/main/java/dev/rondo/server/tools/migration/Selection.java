package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.syntax.GlobPattern;
import dev.rondo.server.tools.client.Server;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Which keys are copied, and to which databases. Immutable. */
public final class Selection {
  private final Map<Integer, Integer> targets;
  private final Map<Integer, Integer> sources = new TreeMap<>();
  private final List<String> patterns;
  private final List<GlobPattern> compiled;

  /**
   * @param databases each source database with its target; empty for all, with their own numbers
   * @param patterns as in SCAN MATCH, of which a key must match one; empty for all keys
   * @throws IllegalArgumentException if two databases have the same target
   */
  public Selection(Map<Integer, Integer> databases, List<String> patterns) {
    this.targets = new TreeMap<>(databases);
    this.patterns = List.copyOf(patterns);
    this.compiled =
        patterns.stream().map(text -> GlobPattern.compile(text.getBytes(UTF_8))).toList();
    targets.forEach((source, target) -> {
      if (Math.max(source, target) >= Server.MAX_DATABASES) {
        throw new IllegalArgumentException("there is no database " + Math.max(source, target));
      }
      Integer other = sources.put(target, source);
      if (other != null) {
        throw new IllegalArgumentException(
            "databases %d and %d cannot both be copied to database %d"
                .formatted(other, source, target));
      }
    });
  }

  public boolean isEverything() {
    return targets.isEmpty() && patterns.isEmpty();
  }

  boolean readsDatabase(int database) {
    return targets.isEmpty() || targets.containsKey(database);
  }

  public boolean writesDatabase(int database) {
    return targets.isEmpty() || sources.containsKey(database);
  }

  /** Whether a key of the source is copied. */
  public boolean includes(Key key) {
    return readsDatabase(key.database())
        && !Marker.is(key)
        && !Marker.is(inTarget(key))
        && (compiled.isEmpty() || compiled.stream().anyMatch(each -> each.matches(key.bytes())));
  }

  int targetOf(int database) {
    return targets.getOrDefault(database, database);
  }

  /** Where an included key is copied to. */
  public Key inTarget(Key key) {
    return key.inDatabase(targetOf(key.database()));
  }

  /** The reverse of {@link #inTarget}. */
  Key inSource(Key key) {
    return key.inDatabase(sources.getOrDefault(key.database(), key.database()));
  }

  /** As options of the command, each after a space. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    targets.forEach((source, target) -> text.append(" --database " + source + "=" + target));
    patterns.stream().sorted().forEach(pattern -> text.append(" --match ").append(pattern));
    return text.toString();
  }
}
