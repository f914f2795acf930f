package dev.rondo.server.benchmark;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The results of measuring several sides in turns. */
record Rounds<S, R>(Map<S, List<R>> results) {
  interface Measurement<S, R> {
    R of(S side) throws Exception;
  }

  /** Every second round reverses the order, so that no side always follows the same one. */
  static <S, R> Rounds<S, R> inTurns(int rounds, List<S> sides, Measurement<S, R> measurement)
      throws Exception {
    Map<S, List<R>> results = new HashMap<>();
    List<S> order = new ArrayList<>(sides);
    for (int round = 1; round <= rounds; round++) {
      for (S side : order) {
        R result = measurement.of(side);
        Benchmark.progress("round " + round + ", " + side + ": " + result);
        results.computeIfAbsent(side, _ -> new ArrayList<>()).add(result);
      }
      Collections.reverse(order);
    }
    return new Rounds<>(results);
  }

  Sample of(S side, ToDoubleFunction<R> figure) {
    return new Sample(results.get(side).stream().map(figure::applyAsDouble).toList());
  }

  Sample ratio(S side, S reference, ToDoubleFunction<R> figure) {
    return of(side, figure).over(of(reference, figure));
  }
}
