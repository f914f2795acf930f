package dev.rondo.server.admin.doctor;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The answer to {@link Topic#PREFIXES}: the keys by prefix, estimated from a sample.
 *
 * @param groups the largest first; each key is in one
 * @param sampled how many keys the sample has
 * @param keys the exact number of all keys
 * @param bytes their exact size, with values
 * @param unseenKeys by how much the groups fall short of {@code keys}
 * @param unseenBytes by how much they fall short of {@code bytes}
 */
public record Prefixes(
    List<Group> groups, long sampled, long keys, long bytes, long unseenKeys, long unseenBytes) {

  /**
   * The keys that have a prefix, except for those of a group with a longer one.
   *
   * @param prefix may be empty
   * @param withoutTtl how many of the keys never expire
   */
  public record Group(long database, String prefix, long keys, long bytes, long withoutTtl) {
    private Group plus(Group other) {
      return new Group(
          database, prefix, keys + other.keys, bytes + other.bytes, withoutTtl + other.withoutTtl);
    }

    private Group dividedBy(double copies) {
      return new Group(
          database,
          prefix,
          Math.round(keys / copies),
          Math.round(bytes / copies),
          Math.round(withoutTtl / copies));
    }
  }

  /** Adds up the groups with the same database and prefix. Returns the largest first. */
  public static List<Group> merged(Collection<Group> groups) {
    Map<String, Group> sums = new HashMap<>();
    groups.forEach(group -> sums.merge(group.database + " " + group.prefix, group, Group::plus));
    return sums.values().stream()
        .sorted(Comparator.comparingLong(Group::bytes).reversed().thenComparing(Group::prefix))
        .toList();
  }

  /**
   * Estimates the cluster's keys, each counted once.
   *
   * @param copies how many replicas of a slot the answering nodes have on average
   */
  public static Prefixes ofCluster(
      Collection<Prefixes> nodes, double copies, Predicate<Group> isVisible) {
    ToLongFunction<ToLongFunction<Prefixes>> once =
        figure -> Math.round(nodes.stream().mapToLong(figure).sum() / copies);
    return new Prefixes(
        merged(nodes.stream().flatMap(node -> node.groups.stream()).toList()).stream()
            .filter(isVisible)
            .map(group -> group.dividedBy(copies))
            .toList(),
        once.applyAsLong(Prefixes::sampled),
        once.applyAsLong(Prefixes::keys),
        once.applyAsLong(Prefixes::bytes),
        once.applyAsLong(Prefixes::unseenKeys),
        once.applyAsLong(Prefixes::unseenBytes));
  }
}
