package dev.rondo.cluster.simulation;

import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one scenario under many seeds. With the system property {@value #PROPERTY}, or else {@value
 * RandomSeed#PROPERTY}, it runs that seed alone.
 */
public final class Seeds {
  /** The seed to run, or several with commas between them. */
  public static final String PROPERTY = "rondo.simulation.seed";

  /** How many seeds to run, instead of each scenario's own number. */
  public static final String COUNT_PROPERTY = "rondo.simulation.seeds";

  /** The first seed to run instead of 1, so that several machines can share a long run. */
  public static final String FROM_PROPERTY = "rondo.simulation.from";

  /** The ids of the only steps to play, with commas between them; see {@link Schedule#plays}. */
  private static final String STEPS_PROPERTY = "rondo.simulation.steps";

  /** After so many failed seeds no more are tried. Rule removal needs only one. */
  private static final int MAX_FAILURES = Integer.getInteger("rondo.simulation.failures", 10);

  /** How many further seeds may run until every variant has been played. */
  private static final int MAX_SEEDS_FOR_VARIANTS = 30;

  /** The scenarios that {@link #collect} has found on this thread. */
  private static final ThreadLocal<List<Scenario>> COLLECTED = new ThreadLocal<>();

  /** A number of seeds. It is a type so that no scenario can ignore {@value #COUNT_PROPERTY}. */
  public static final class Count {
    private final int seeds;

    private Count(int seeds) {
      this.seeds = seeds;
    }
  }

  private Seeds() {}

  /** {@code full} seeds with {@code -Pslow}, and a sixteenth of them in an ordinary build. */
  public static Count count(int full) {
    return count((full + 15) / 16, full);
  }

  /** The numbers of seeds of an ordinary build, and of one with {@code -Pslow}. */
  public static Count count(int ordinary, int full) {
    return new Count(Effort.of(ordinary, full));
  }

  /** Returns the scenarios of some tests, which must run on this thread, and plays none. */
  public static List<Scenario> collect(Runnable tests) {
    List<Scenario> scenarios = new ArrayList<>();
    COLLECTED.set(scenarios);
    try {
      tests.run();
    } finally {
      COLLECTED.remove();
    }
    return scenarios;
  }

  /**
   * Runs a scenario under the seeds 1 to {@code count}, several at a time, because each has its own
   * simulation. Further seeds follow until each {@linkplain Schedule#variant variant} was played.
   */
  public static void run(Count count, Consumer<Simulation> body) {
    Scenario scenario = Scenario.ofCaller(body);
    if (COLLECTED.get() != null) {
      COLLECTED.get().add(scenario);
      return;
    }
    SortedMap<Long, AssertionError> failures = new ConcurrentSkipListMap<>();
    Coverage coverage = new Coverage();
    LongConsumer play =
        seed -> {
          if (failures.size() < MAX_FAILURES) {
            Scenario.Run run = scenario.run(seed, onlySteps());
            coverage.add(run.schedule());
            if (run.failure() != null) {
              failures.put(seed, new AssertionError(run.describe(), run.failure()));
            }
          }
        };
    String only = System.getProperty(PROPERTY, System.getProperty(RandomSeed.PROPERTY));
    int last = Integer.getInteger(COUNT_PROPERTY, count.seeds);
    if (only != null) {
      Stream.of(only.split(",")).mapToLong(Long::parseLong).forEach(play);
    } else {
      LongStream.rangeClosed(Math.min(last, Integer.getInteger(FROM_PROPERTY, 1)), last)
          .parallel()
          .forEach(play);
    }
    if (only == null && System.getProperty(COUNT_PROPERTY) == null) {
      for (int seed = last + 1;
          failures.isEmpty() && !coverage.missingVariants().isEmpty();
          seed++) {
        if (seed > last + MAX_SEEDS_FOR_VARIANTS) {
          throw new AssertionError("no seed plays the variants " + coverage.missingVariants());
        }
        play.accept(seed);
      }
    }
    throwIfAny(failures);
  }

  private static @Nullable Set<String> onlySteps() {
    String steps = System.getProperty(STEPS_PROPERTY);
    return steps == null ? null : Set.copyOf(List.of(steps.split(",")));
  }

  private static void throwIfAny(SortedMap<Long, AssertionError> failures) {
    if (!failures.isEmpty()) {
      AssertionError first = failures.values().iterator().next();
      AssertionError all =
          new AssertionError(
              "failed seeds " + failures.keySet() + "; " + first.getMessage(), first.getCause());
      failures.values().stream().skip(1).forEach(all::addSuppressed);
      throw all;
    }
  }
}
