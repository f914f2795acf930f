package dev.rondo.server.tools.migration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.key.Key;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Keys that could not be copied exactly, with reasons. Thread-safe. */
public final class Problems {
  /** How many are named; the others are only counted. */
  private static final int MAX_NAMED = 10_000;

  @GuardedBy("this")
  private final Map<Key, String> refused = new HashMap<>();

  @GuardedBy("this")
  private final Map<String, String> refusedOthers = new HashMap<>();

  @GuardedBy("this")
  private final Map<Key, String> reduced = new HashMap<>();

  @GuardedBy("this")
  private final Set<String> warnings = new TreeSet<>();

  @GuardedBy("this")
  private long unnamed;

  @GuardedBy("this")
  private long extraKeys;

  synchronized void addExtraKeys(long count) {
    extraKeys += count;
  }

  /** How many keys only the target has; see {@link ExtraKeys#COUNT}. */
  public synchronized long extraKeys() {
    return extraKeys;
  }

  /** Records that the target rejected a key. */
  synchronized void refused(Key key, String reason) {
    add(refused, key, reason);
  }

  /** Records that a key was only partly copied. */
  synchronized void reduced(Key key, String missing) {
    add(reduced, key, missing);
  }

  /** Something that is not a key was not copied. */
  synchronized void refused(String name, String reason) {
    refusedOthers.put(name, reason);
  }

  /** Records something that could not be checked, and is probably no loss. */
  synchronized void warn(String warning) {
    warnings.add(warning);
  }

  /** See {@link #warn}. */
  public synchronized List<String> warnings() {
    return List.copyOf(warnings);
  }

  @GuardedBy("this")
  private void add(Map<Key, String> problems, Key key, String reason) {
    if (problems.size() < MAX_NAMED || problems.containsKey(key)) {
      problems.put(key, reason);
    } else {
      unnamed++;
    }
  }

  /** Clears a key's problems when it is copied again or deleted. */
  synchronized void forget(Key key) {
    refused.remove(key);
    reduced.remove(key);
  }

  synchronized boolean isRefused(Key key) {
    return refused.containsKey(key);
  }

  /** What is missing in the target, by name, with reasons. */
  public synchronized Map<String, String> refused(Function<Key, String> name) {
    Map<String, String> named = new TreeMap<>(refusedOthers);
    refused.forEach((key, reason) -> named.put(name.apply(key), reason));
    return named;
  }

  /** Partly copied keys, each with the part that is missing. */
  public synchronized Map<String, String> reduced(Function<Key, String> name) {
    Map<String, String> named = new TreeMap<>();
    reduced.forEach((key, missing) -> named.put(name.apply(key), missing));
    return named;
  }

  /** The number of further rejected or partly copied keys that are not listed. */
  public synchronized long unnamed() {
    return unnamed;
  }
}
