package dev.rondo.server.admin.census;

import java.util.List;

/**
 * The result of a node's {@link Census}, which may be in progress.
 *
 * @param groups each counted key is in one
 * @param slots how many slots were counted
 * @param ownSlots how many the node has to count
 * @param ageMillis the time since the count began
 */
public record Prefixes(List<Group> groups, long slots, long ownSlots, long ageMillis) {

  /**
   * The keys that have a prefix, except for those of a group with a longer one.
   *
   * @param words the parts of the prefix; may be empty
   * @param large the keys with a large value, which are too rare to extrapolate
   */
  public record Group(long database, List<String> words, Count small, Count large) {
    public String prefix() {
      return String.join("", words);
    }

    Count all() {
      return small.plus(large);
    }
  }

  /**
   * Some keys.
   *
   * @param bytes of the keys and their uncompressed values
   * @param withoutTtl how many of them never expire
   */
  public record Count(long keys, long bytes, long withoutTtl) {
    static final Count NONE = new Count(0, 0, 0);

    Count plus(Count other) {
      return new Count(keys + other.keys, bytes + other.bytes, withoutTtl + other.withoutTtl);
    }

    Count times(double factor) {
      return new Count(
          Math.round(keys * factor), Math.round(bytes * factor), Math.round(withoutTtl * factor));
    }
  }
}
