package dev.rondo.server.admin.capacity;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The heaviest of many items, in limited memory: the Space-Saving sketch (Metwally, Agrawal and El
 * Abbadi, "Efficient computation of frequent and top-k elements in data streams", 2005). A new item
 * replaces the lightest one and inherits its weight, which is its possible error. So a weight is
 * never too low, and too high by at most the error, and every item heavier than the total divided
 * by the capacity is included.
 *
 * <p>Weights can be reduced over time. Not thread-safe.
 */
final class SpaceSaving<T> {
  /** Lower weights are dropped. */
  private static final double NEGLIGIBLE = 0.01;

  private final int capacity;
  private final Map<T, Counter<T>> counters;

  /** The values of {@link #counters}. Most additions search them, and a list is faster. */
  private final List<Counter<T>> all = new ArrayList<>();

  private static final class Counter<T> {
    private T item;
    private double weight;
    private double error;

    Counter(T item) {
      this.item = item;
    }
  }

  /**
   * An item and what is known of it.
   *
   * @param weight at least its true weight
   * @param error by how much that may be too high
   */
  record Estimate<T>(T item, double weight, double error) {}

  /**
   * @param capacity how many items are counted at a time
   */
  SpaceSaving(int capacity) {
    this.capacity = capacity;
    this.counters = new HashMap<>(2 * capacity);
  }

  /** Adds to the weight of an item. */
  void add(T item, double weight) {
    Counter<T> counter = counters.get(item);
    if (counter == null) {
      counter = counters.size() < capacity ? newCounter(item) : replaceLightest(item);
      counters.put(item, counter);
    }
    counter.weight += weight;
  }

  private Counter<T> newCounter(T item) {
    Counter<T> counter = new Counter<>(item);
    all.add(counter);
    return counter;
  }

  private Counter<T> replaceLightest(T item) {
    Counter<T> lightest = all.getFirst();
    for (Counter<T> counter : all) {
      lightest = counter.weight < lightest.weight ? counter : lightest;
    }
    counters.remove(lightest.item);
    lightest.item = item;
    lightest.error = lightest.weight;
    return lightest;
  }

  /** Multiplies all weights. */
  void fade(double factor) {
    for (Counter<T> counter : all) {
      counter.weight *= factor;
      counter.error *= factor;
    }
    all.removeIf(counter -> counter.weight < NEGLIGIBLE);
    counters.values().removeIf(counter -> counter.weight < NEGLIGIBLE);
  }

  /** The heaviest items, the heaviest first. */
  List<Estimate<T>> heaviest(int count) {
    return all.stream()
        .map(counter -> new Estimate<>(counter.item, counter.weight, counter.error))
        .sorted(Comparator.comparingDouble((Estimate<T> each) -> each.weight()).reversed())
        .limit(count)
        .toList();
  }
}
