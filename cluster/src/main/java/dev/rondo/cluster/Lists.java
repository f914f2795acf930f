package dev.rondo.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Operations on the short lists of a request. For a few items, a stream costs several times as much
 * as the work, and the compiler cannot inline it.
 */
public final class Lists {
  private Lists() {}

  /** The result of a function for each item, in order. */
  public static <T, R> List<R> map(List<T> items, Function<? super T, ? extends R> function) {
    List<R> results = new ArrayList<>(items.size());
    for (int i = 0; i < items.size(); i++) {
      results.add(function.apply(items.get(i)));
    }
    return results;
  }

  /** The items that pass a test, in order. */
  public static <T> List<T> filter(List<T> items, Predicate<? super T> test) {
    List<T> passed = new ArrayList<>(items.size());
    for (int i = 0; i < items.size(); i++) {
      if (test.test(items.get(i))) {
        passed.add(items.get(i));
      }
    }
    return passed;
  }

  /** Whether all items pass a test. */
  public static <T> boolean all(List<T> items, Predicate<? super T> test) {
    return !has(items, test, false);
  }

  /** Whether an item passes a test. */
  public static <T> boolean any(List<T> items, Predicate<? super T> test) {
    return has(items, test, true);
  }

  private static <T> boolean has(List<T> items, Predicate<? super T> test, boolean result) {
    for (int i = 0; i < items.size(); i++) {
      if (test.test(items.get(i)) == result) {
        return true;
      }
    }
    return false;
  }
}
