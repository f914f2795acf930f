package dev.rondo.storage.version;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A write that has replaced or removed the summand of another lease. A concurrent increment of that
 * lease brings its whole sum back, so the merge needs to know how much of it was reset.
 *
 * @param actor of the write
 * @param counter of the write
 * @param seen what it has reset
 */
public record Reset(long actor, long counter, Subtotal seen) implements CausalHistory.Named {
  /** How many resets of one lease's summands a write leaves in a row. */
  public static final int MAX_PER_LEASE = 256;

  private static final Comparator<Reset> ORDER =
      Comparator.comparingLong((Reset reset) -> reset.seen.series())
          .thenComparingLong(Reset::actor)
          .thenComparingLong(Reset::counter);

  /** An old reset is the least likely to meet a concurrent increment. */
  private static final Comparator<Reset> LATEST_FIRST =
      Comparator.comparingLong(Reset::counter).reversed();

  /**
   * The resets of a row after a write. Those of the writer's own summands end: it has applied them,
   * so its later increments carry them.
   *
   * @param seen the subtotals that the write resets
   */
  public static List<Reset> after(List<Reset> before, Dot write, List<Subtotal> seen) {
    Set<Long> series = seen.stream().map(Subtotal::series).collect(Collectors.toSet());
    return Stream.concat(
            before.stream().filter(reset -> !series.contains(reset.seen.series())),
            seen.stream().map(subtotal -> new Reset(write.actor(), write.counter(), subtotal)))
        .filter(reset -> reset.seen.actor() != write.actor())
        .collect(Collectors.groupingBy(reset -> reset.seen.actor()))
        .values()
        .stream()
        .flatMap(ofLease -> ofLease.stream().sorted(LATEST_FIRST).limit(MAX_PER_LEASE))
        .sorted(ORDER)
        .toList();
  }

  /** Merges two lists by dots. One write can leave several resets, which end separately. */
  public static List<Reset> merge(
      List<Reset> mine, Predicate<Dot> seenByMe, List<Reset> theirs, Predicate<Dot> seenByThem) {
    if (mine.equals(theirs)) {
      return mine;
    }
    Set<Reset> onlyTheirs = new HashSet<>(theirs);
    List<Reset> kept = new ArrayList<>();
    for (Reset reset : mine) {
      if (onlyTheirs.remove(reset) || !seenByThem.test(reset.dot())) {
        kept.add(reset);
      }
    }
    onlyTheirs.stream().filter(reset -> !seenByMe.test(reset.dot())).forEach(kept::add);
    kept.sort(ORDER);
    return List.copyOf(kept);
  }
}
