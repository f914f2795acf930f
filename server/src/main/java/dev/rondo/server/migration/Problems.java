package dev.rondo.server.migration;

import dev.rondo.storage.key.Key;
import java.util.Map;
import java.util.TreeMap;

/** Keys that are not in the target as they are in the source, with reasons. Thread-safe. */
public final class Problems {
  /** How many are named; the others are only counted. */
  private static final int MAX_NAMED = 10_000;

  private final Map<String, String> refused = new TreeMap<>();
  private final Map<String, String> reduced = new TreeMap<>();
  private long unnamed;

  /** The target does not take a key. */
  synchronized void refused(Key key, String reason) {
    add(refused, key.toString(), reason);
  }

  /** The target took a key without a part of it. */
  synchronized void reduced(Key key, String missing) {
    add(reduced, key.toString(), missing);
  }

  /** Something that is not a key was not copied. */
  synchronized void refused(String name, String reason) {
    add(refused, name, reason);
  }

  private void add(Map<String, String> problems, String name, String reason) {
    if (problems.size() < MAX_NAMED || problems.containsKey(name)) {
      problems.put(name, reason);
    } else {
      unnamed++;
    }
  }

  /** A key is copied anew, or deleted. */
  synchronized void forget(Key key) {
    if (!refused.isEmpty() || !reduced.isEmpty()) {
      refused.remove(key.toString());
      reduced.remove(key.toString());
    }
  }

  synchronized boolean isRefused(Key key) {
    return refused.containsKey(key.toString());
  }

  /** Keys that are missing in the target, as {@code database/key}, with reasons. */
  public synchronized Map<String, String> refused() {
    return new TreeMap<>(refused);
  }

  /** Keys that were copied without a part of them, with what is missing. */
  public synchronized Map<String, String> reduced() {
    return new TreeMap<>(reduced);
  }

  /** How many more there are of both kinds. */
  public synchronized long unnamed() {
    return unnamed;
  }
}
