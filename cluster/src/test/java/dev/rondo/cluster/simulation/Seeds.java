package dev.rondo.cluster.simulation;

import dev.rondo.storage.Effort;
import java.time.Instant;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one scenario under many seeds. With the system property {@value #PROPERTY} it runs that seed
 * alone.
 */
public final class Seeds {
  /** The seed to run, or several with commas between them. */
  public static final String PROPERTY = "rondo.simulation.seed";

  /** How many seeds to run, instead of each scenario's own number. */
  public static final String COUNT_PROPERTY = "rondo.simulation.seeds";

  /** The first seed to run instead of 1, so that several machines can share a long run. */
  private static final String FROM_PROPERTY = "rondo.simulation.from";

  /** Added to each seed, so that a run has other seeds than the runs before it. */
  private static final String OFFSET_PROPERTY = "rondo.simulation.offset";

  /** The second since 1970 from which on no seed begins. */
  private static final String UNTIL_PROPERTY = "rondo.simulation.until";

  /** After so many failed seeds no more are tried. Rule removal needs only one. */
  private static final int MAX_FAILURES = Integer.getInteger("rondo.simulation.failures", 10);

  private Seeds() {}

  /**
   * How many seeds to run: so many in a full search, and a sixteenth in an ordinary build. The
   * system property {@value #COUNT_PROPERTY} overrides both.
   */
  public static int count(int full) {
    return count((full + 15) / 16, full);
  }

  /** The same for a scenario whose first seeds choose its variants. */
  public static int count(int ordinary, int full) {
    return Integer.getInteger(COUNT_PROPERTY, Effort.of(ordinary, full));
  }

  /**
   * Runs a scenario under the seeds 1 to {@code count}, several at a time, because each has its own
   * simulation.
   */
  public static void run(int count, Consumer<Simulation> scenario) {
    String only = System.getProperty(PROPERTY);
    StackTraceElement test = caller();
    if (only != null) {
      Stream.of(only.split(",")).forEach(seed -> run(Long.parseLong(seed), scenario, test));
      return;
    }
    SortedMap<Long, AssertionError> failures = new ConcurrentSkipListMap<>();
    long offset = Long.getLong(OFFSET_PROPERTY, 0);
    LongStream.rangeClosed(Math.min(count, Integer.getInteger(FROM_PROPERTY, 1)), count)
        .map(seed -> seed + offset)
        .parallel()
        .forEach(
            seed -> {
              try {
                if (failures.size() < MAX_FAILURES && hasTime()) {
                  run(seed, scenario, test);
                }
              } catch (AssertionError failure) {
                failures.put(seed, failure);
              }
            });
    if (!failures.isEmpty()) {
      AssertionError first = failures.values().iterator().next();
      AssertionError all =
          new AssertionError(
              "failed seeds " + failures.keySet() + "; " + first.getMessage(), first.getCause());
      failures.values().stream().skip(1).forEach(all::addSuppressed);
      throw all;
    }
  }

  private static boolean hasTime() {
    return Instant.now().getEpochSecond() < Long.getLong(UNTIL_PROPERTY, Long.MAX_VALUE);
  }

  private static void run(
      long seed, Consumer<Simulation> scenario, @Nullable StackTraceElement test) {
    Simulation simulation = new Simulation(seed);
    try {
      scenario.accept(simulation);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(describe(simulation, e, test), e);
    }
  }

  private static String describe(
      Simulation simulation, Throwable failure, @Nullable StackTraceElement test) {
    String className = test == null ? "<the test>" : simpleName(test.getClassName());
    String method = test == null ? "" : "#" + test.getMethodName();
    return """
        seed %d failed after %d events, at %.3f ms: %s
        run it again with:
          mvn%s -pl server -am test -Dtest='%s%s' -Dsurefire.failIfNoSpecifiedTests=false -D%s=%d
        the last events:
        %s"""
        .formatted(
            simulation.seed(),
            simulation.happened(),
            simulation.nowNanos() / 1e6,
            failure.getMessage(),
            Effort.IS_FULL ? " -Pslow" : "",
            className,
            method,
            PROPERTY,
            simulation.seed(),
            simulation.lastEvents());
  }

  private static String simpleName(String className) {
    return className.substring(className.lastIndexOf('.') + 1);
  }

  /** The test that called {@link #run(int, Consumer)}. */
  private static @Nullable StackTraceElement caller() {
    return Stream.of(new Throwable().getStackTrace())
        .filter(element -> element.getClassName().endsWith("Test"))
        .reduce((inner, outer) -> outer)
        .orElse(null);
  }
}
