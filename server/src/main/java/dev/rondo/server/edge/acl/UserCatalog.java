package dev.rondo.server.edge.acl;

import dev.rondo.server.support.catalog.Stamp;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest change that a command made to each user: an immutable value. {@link #merge} is
 * commutative, associative and idempotent.
 */
final class UserCatalog {
  /** The maximum number of recorded deletions; the oldest are dropped. */
  static final int MAX_DELETIONS = 10_000;

  static final UserCatalog EMPTY = new UserCatalog(new TreeMap<>());

  /**
   * The latest change to a user.
   *
   * @param rules the rules that define the user; null when it was deleted
   */
  record Change(Stamp stamp, @Nullable String rules) {}

  private final SortedMap<String, Change> byName;

  private UserCatalog(SortedMap<String, Change> byName) {
    this.byName = byName;
  }

  static UserCatalog of(Map<String, Change> all) {
    SortedMap<String, Change> kept = new TreeMap<>(all);
    long deletions = all.values().stream().filter(change -> change.rules() == null).count();
    all.entrySet().stream()
        .filter(each -> each.getValue().rules() == null)
        .sorted(Comparator.comparing(each -> each.getValue().stamp()))
        .limit(Math.max(0, deletions - MAX_DELETIONS))
        .forEach(each -> kept.remove(each.getKey()));
    return new UserCatalog(kept);
  }

  /** All changes, by name in ascending order. */
  SortedMap<String, Change> all() {
    return byName;
  }

  UserCatalog with(String name, Change change) {
    Map<String, Change> all = new TreeMap<>(byName);
    all.put(name, change);
    return of(all);
  }

  /** Merges two catalogs: for each user the later change wins. */
  UserCatalog merge(UserCatalog other) {
    Map<String, Change> all = new TreeMap<>(byName);
    other.byName.forEach(
        (name, theirs) ->
            all.merge(name, theirs, (one, two) -> two.stamp().isAfter(one.stamp()) ? two : one));
    return of(all);
  }

  /** The time of the latest change. */
  long latestTime() {
    return byName.values().stream()
        .mapToLong(change -> change.stamp().time())
        .max()
        .orElse(Long.MIN_VALUE);
  }
}
