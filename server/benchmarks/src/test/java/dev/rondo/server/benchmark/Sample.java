package dev.rondo.server.benchmark;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The values of one figure, in the order of the rounds. */
record Sample(List<Double> values) {
  double median() {
    List<Double> sorted = values.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }

  double mean() {
    return values.stream().mapToDouble(value -> value).average().orElseThrow();
  }

  long sum() {
    return Math.round(values.stream().mapToDouble(value -> value).sum());
  }

  double geometricMean() {
    return Math.exp(values.stream().mapToDouble(Math::log).average().orElseThrow());
  }

  /** Divides round by round, which cancels the drift of the machine. */
  Sample over(Sample other) {
    return new Sample(
        IntStream.range(0, values.size())
            .mapToObj(i -> values.get(i) / other.values.get(i))
            .toList());
  }

  /** The median, followed by the lowest and the highest value if there are several. */
  String text(int decimals) {
    String median = number(median(), decimals);
    return values.size() == 1
        ? median
        : "%s (%s - %s)"
            .formatted(
                median,
                number(Collections.min(values), decimals),
                number(Collections.max(values), decimals));
  }

  static String number(double value, int decimals) {
    return String.format(Locale.ROOT, "%,." + decimals + "f", value);
  }
}
