package dev.rondo.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Omits steps of a failed run as long as it still fails at the same check: first all, then halves,
 * quarters and so on (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input",
 * 2002). In the result no single step can be omitted, unless the attempts have run out.
 */
final class Reduction {
  private static final int MAX_ATTEMPTS = 60;

  private final Scenario.Run original;
  private Scenario.Run shortest;
  private int attempts;

  /** Reduces a failed run. */
  Reduction(Scenario.Run failed) {
    this.original = failed;
    this.shortest = failed;
    for (int length = steps().size(); length > 1; length = (length + 1) / 2) {
      omitRunsOf(length);
    }
    boolean isShorter = true;
    while (isShorter) {
      isShorter = omitRunsOf(1);
    }
  }

  /** The ids of the remaining steps. */
  List<String> steps() {
    return List.copyOf(shortest.schedule().steps().keySet());
  }

  /** Tries to omit each run of consecutive steps, and returns whether any could be omitted. */
  private boolean omitRunsOf(int length) {
    int before = steps().size();
    int first = 0;
    while (first < steps().size() && attempts < MAX_ATTEMPTS) {
      attempts++;
      List<String> rest = new ArrayList<>(steps());
      rest.subList(first, Math.min(first + length, rest.size())).clear();
      Scenario.Run run = original.scenario().run(original.simulation().seed(), Set.copyOf(rest));
      if (run.failure() != null && checkOf(run).equals(checkOf(original))) {
        shortest = run;
      } else {
        first += length;
      }
    }
    return steps().size() < before;
  }

  /** The line that has found a failure. Its message would differ with every schedule. */
  private static String checkOf(Scenario.Run run) {
    Throwable cause = Objects.requireNonNull(run.failure());
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return Stream.of(cause.getStackTrace())
        .filter(frame -> frame.getClassName().startsWith("dev.rondo."))
        .filter(frame -> !frame.getClassName().equals(Simulation.class.getName()))
        .map(StackTraceElement::toString)
        .findFirst()
        .orElse(cause.getClass().getName());
  }

  /** The remaining steps, their failure, and the command that plays them. */
  @Override
  public String toString() {
    return """
    reduced from %d steps to %d in %d runs:
    %sthese fail with: %s
    run them again with:
      %s\
    """
        .formatted(
            original.schedule().steps().size(),
            steps().size(),
            attempts,
            shortest.schedule().steps().entrySet().stream()
                .map(step -> "  %-6s %s\n".formatted(step.getKey(), step.getValue()))
                .collect(Collectors.joining()),
            shortest.failure(),
            original.scenario().command(original.simulation().seed(), steps()));
  }
}
