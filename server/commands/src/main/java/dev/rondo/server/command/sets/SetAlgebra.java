package dev.rondo.server.command.sets;

import dev.rondo.storage.bytes.ShortKeys;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.WorkMemory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Intersection, union and difference. Sets that do not exist are empty. Results are in no
 * particular order.
 */
final class SetAlgebra {
  /** An operation over sets. */
  @FunctionalInterface
  interface Operation {
    List<byte[]> of(List<Optional<MapElements>> sets);
  }

  private SetAlgebra() {}

  /** What is in all sets. */
  static List<byte[]> intersection(List<Optional<MapElements>> sets) {
    List<byte[]> common = new ArrayList<>();
    var _ = intersect(sets, Integer.MAX_VALUE, member -> common.add(WorkMemory.kept(member)));
    return common;
  }

  /** Passes up to {@code limit} members that are in all sets, and returns their number. */
  static int intersect(List<Optional<MapElements>> sets, int limit, Consumer<byte[]> common) {
    if (sets.stream().anyMatch(Optional::isEmpty)) {
      return 0;
    }
    List<MapElements> smallestFirst =
        sets.stream()
            .flatMap(Optional::stream)
            .sorted(Comparator.comparingInt(MapElements::size))
            .toList();
    MapElements smallest = smallestFirst.getFirst();
    List<MapElements> others = smallestFirst.subList(1, smallestFirst.size());
    int found = 0;
    for (int i = 0; i < smallest.size() && found < limit; i++) {
      byte[] member = smallest.key(i);
      if (areAll(true, others, member)) {
        common.accept(member);
        found++;
      }
    }
    return found;
  }

  /** Whether all sets contain a member, or, if not {@code containing}, all lack it. */
  private static boolean areAll(boolean containing, List<MapElements> sets, byte[] member) {
    for (int i = 0; i < sets.size(); i++) {
      if (sets.get(i).contains(member) != containing) {
        return false;
      }
    }
    return true;
  }

  /** What is in any of the sets. */
  static List<byte[]> union(List<Optional<MapElements>> sets) {
    TreeSet<byte[]> all = new TreeSet<>(ShortKeys::compare);
    sets.stream()
        .flatMap(Optional::stream)
        .forEach(set -> {
          for (int i = 0; i < set.size(); i++) {
            byte[] member = set.key(i);
            if (all.add(member)) {
              WorkMemory.kept(member);
            }
          }
        });
    return List.copyOf(all);
  }

  /** What is in the first set and in none of the others. */
  static List<byte[]> difference(List<Optional<MapElements>> sets) {
    if (sets.getFirst().isEmpty()) {
      return List.of();
    }
    MapElements first = sets.getFirst().get();
    List<MapElements> others = sets.stream().skip(1).flatMap(Optional::stream).toList();
    List<byte[]> left = new ArrayList<>();
    for (int i = 0; i < first.size(); i++) {
      byte[] member = first.key(i);
      if (areAll(false, others, member)) {
        left.add(WorkMemory.kept(member));
      }
    }
    return Collections.unmodifiableList(left);
  }
}
