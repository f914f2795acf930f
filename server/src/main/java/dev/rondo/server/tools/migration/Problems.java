package dev.rondo.server.tools.migration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Keys that could not be copied exactly, with reasons. Thread-safe. */
public final class Problems {
  /** How many are named; the others are only counted. */
  private static final int MAX_NAMED = 10_000;

  @GuardedBy("this")
  private final Map<String, String> refused = new TreeMap<>();

  @GuardedBy("this")
  private final Map<String, String> reduced = new TreeMap<>();

  @GuardedBy("this")
  private final Set<String> warnings = new TreeSet<>();

  @GuardedBy("this")
  private long unnamed;

  /** Records that the target rejected a key. */
  synchronized void refused(Key key, String reason) {
    add(refused, key.toString(), reason);
  }

  /** Records that a key was only partly copied. */
  synchronized void reduced(Key key, String missing) {
    add(reduced, key.toString(), missing);
  }

  /** Something that is not a key was not copied. */
  synchronized void refused(String name, String reason) {
    add(refused, name, reason);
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
  private void add(Map<String, String> problems, String name, String reason) {
    if (problems.size() < MAX_NAMED || problems.containsKey(name)) {
      problems.put(name, reason);
    } else {
      unnamed++;
    }
  }

  /** Clears a key's problems when it is copied again or deleted. */
  synchronized void forget(Key key) {
    if (!refused.isEmpty() || !reduced.isEmpty()) {
      refused.remove(key.toString());
      reduced.remove(key.toString());
    }
  }

  synchronized boolean isRefused(Key key) {
    return !refused.isEmpty() && refused.containsKey(key.toString());
  }

  /** Keys that are missing in the target, as {@code database/key}, with reasons. */
  public synchronized Map<String, String> refused() {
    return new TreeMap<>(refused);
  }

  /** Partly copied keys, each with the part that is missing. */
  public synchronized Map<String, String> reduced() {
    return new TreeMap<>(reduced);
  }

  /** The number of further rejected or partly copied keys that are not listed. */
  public synchronized long unnamed() {
    return unnamed;
  }
}
