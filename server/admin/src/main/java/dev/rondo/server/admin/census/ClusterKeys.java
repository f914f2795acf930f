package dev.rondo.server.admin.census;

import dev.rondo.server.admin.census.Prefixes.Count;
import dev.rondo.storage.key.Slots;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The keys of the cluster, each counted once. Unless all slots were counted, the small keys are
 * extrapolated from those that were.
 *
 * @param rows the largest first; each key is in one
 * @param keys of all databases, also of the rows that are left out
 * @param slots how many were counted; more than all while nodes disagree on their shares
 * @param ageMillis the time since the oldest count began
 */
public record ClusterKeys(List<Row> rows, long keys, long slots, long ageMillis) {
  /**
   * The keys that have a prefix, except for those of a row with a longer one.
   *
   * @param counted the keys in the counted slots
   * @param largeKeys how many of these have a large value
   */
  public record Row(long database, String prefix, Count estimated, Count counted, long largeKeys) {}

  /**
   * Adds up the results of the nodes.
   *
   * @param isVisible whether a prefix gets its row
   */
  public static ClusterKeys of(Collection<Prefixes> nodes, Predicate<String> isVisible) {
    PrefixTally tally = new PrefixTally();
    // the largest come first, because the tally takes a limited number of prefixes
    nodes.stream()
        .flatMap(node -> node.groups().stream())
        .sorted(Comparator.comparingLong(group -> -group.all().bytes()))
        .forEach(tally::add);
    long slots = nodes.stream().mapToLong(Prefixes::slots).sum();
    double factor = (double) Slots.COUNT / Math.max(1, slots);
    List<Row> rows =
        tally.shown().stream()
            .map(group ->
                new Row(
                    group.database(),
                    group.prefix(),
                    group.small().times(factor).plus(group.large()),
                    group.all(),
                    group.large().keys()))
            .sorted(Comparator.comparingLong(row -> -row.estimated().bytes()))
            .toList();
    return new ClusterKeys(
        rows.stream().filter(row -> isVisible.test(row.prefix())).toList(),
        rows.stream().mapToLong(row -> row.estimated().keys()).sum(),
        slots,
        nodes.stream().mapToLong(Prefixes::ageMillis).max().orElse(0));
  }
}
