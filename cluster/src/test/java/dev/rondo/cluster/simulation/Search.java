package dev.rondo.cluster.simulation;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plays consecutive seeds of many scenarios, and reduces each failure. Every scenario gets a first
 * seed. After that it gets seeds in proportion to its <i>novelty</i>, the share of its recent runs
 * that had a new {@link Schedule} (stride scheduling).
 */
public final class Search {
  /** Seeds with equal schedules still differ in the timing of messages. */
  private static final double MIN_NOVELTY = 0.02;

  /** The weight of the latest run in a scenario's novelty. */
  private static final double LATEST_WEIGHT = 0.3;

  /**
   * How to search.
   *
   * @param minSeeds how many seeds each scenario gets before novelty counts
   * @param keepsGoing whether a failure ends only the search of its own scenario
   * @param hasTime asked before each run
   */
  public record Options(
      long firstSeed, int minSeeds, int jobs, boolean keepsGoing, BooleanSupplier hasTime) {}

  /** The state of one scenario. The search's lock guards it. */
  private final class Progress {
    final Scenario scenario;
    final Coverage coverage = new Coverage();
    int begun;
    int ended;
    long nanos;
    double novelty;
    double lastTurn;
    boolean hasFailed;

    Progress(Scenario scenario) {
      this.scenario = scenario;
    }

    double nextTurn() {
      return lastTurn + 1 / (begun < options.minSeeds() ? 1 : Math.max(MIN_NOVELTY, novelty));
    }

    boolean hasMinSeeds() {
      return begun >= options.minSeeds();
    }
  }

  private record Job(Progress of, long seed) {}

  private final Options options;
  private final PrintStream out;
  private final List<Progress> all = new ArrayList<>();

  public Search(List<Scenario> scenarios, Options options, PrintStream out) {
    this.options = options;
    this.out = out;
    scenarios.forEach(scenario -> all.add(new Progress(scenario)));
    Collections.shuffle(all, new Random(options.firstSeed())); // a short search reaches only some
  }

  /** Searches, prints failures and what was played, and returns whether all runs have passed. */
  public boolean run() {
    CompletableFuture.allOf(
            Stream.generate(() -> CompletableFuture.runAsync(this::work, Search::startThread))
                .limit(options.jobs())
                .toArray(CompletableFuture<?>[]::new))
        .join();
    printCoverage();
    return !hasFailed();
  }

  private static void startThread(Runnable task) {
    new Thread(task).start();
  }

  private void work() {
    for (Job job = next(); job != null; job = next()) {
      long beganNanos = System.nanoTime();
      Scenario.Run run = job.of().scenario.run(job.seed(), null);
      if (ended(job.of(), run, System.nanoTime() - beganNanos)) {
        report(run, out);
      }
    }
  }

  private synchronized @Nullable Job next() {
    if ((hasFailed() && !options.keepsGoing()) || !options.hasTime().getAsBoolean()) {
      return null;
    }
    Progress next =
        all.stream()
            .filter(each -> !each.hasFailed)
            .min(
                Comparator.comparing(Progress::hasMinSeeds).thenComparingDouble(Progress::nextTurn))
            .orElse(null);
    if (next == null) {
      return null;
    }
    next.lastTurn = next.nextTurn();
    return new Job(next, options.firstSeed() + next.begun++);
  }

  /** Returns whether the run is the first failure of its scenario. */
  private synchronized boolean ended(Progress of, Scenario.Run run, long nanos) {
    double weight = of.ended++ == 0 ? 1 : LATEST_WEIGHT;
    of.novelty = (1 - weight) * of.novelty + (of.coverage.add(run.schedule()) ? weight : 0);
    of.nanos += nanos;
    boolean isFirstFailure = run.failure() != null && !of.hasFailed;
    of.hasFailed |= isFirstFailure;
    return isFirstFailure;
  }

  private synchronized boolean hasFailed() {
    return all.stream().anyMatch(each -> each.hasFailed);
  }

  /** Plays one seed, prints its failure and the reduction, and returns whether it has passed. */
  public static boolean reduce(Scenario scenario, long seed, PrintStream out) {
    Scenario.Run run = scenario.run(seed, null);
    if (run.failure() != null) {
      report(run, out);
    }
    return run.failure() == null;
  }

  private static void report(Scenario.Run failed, PrintStream out) {
    Scenario scenario = failed.scenario();
    out.printf("FAILED %s#%s: %s%n", scenario.testClass(), scenario.method(), failed.describe());
    if (!failed.schedule().steps().isEmpty()) {
      out.println(new Reduction(failed));
    }
  }

  private synchronized void printCoverage() {
    List<Progress> played =
        all.stream()
            .filter(each -> each.ended > 0)
            .sorted(Comparator.comparingLong(each -> -each.nanos))
            .toList();
    long nanos = played.stream().mapToLong(each -> each.nanos).sum();
    out.println("seconds   time  seeds  schedules  scenario");
    for (Progress each : played) {
      String shares = each.coverage.toString();
      out.printf(
          Locale.ROOT,
          "%7.1f %5.1f%% %6d %10d  %s%s%s%n",
          each.nanos / 1e9,
          100.0 * each.nanos / nanos,
          each.ended,
          each.coverage.schedules(),
          each.scenario.method(),
          shares.isEmpty() ? "" : ": " + shares,
          each.hasFailed ? " FAILED" : "");
    }
    out.printf(
        "played %d seeds from %d on, in %d of %d scenarios; %d failed%n",
        played.stream().mapToInt(each -> each.ended).sum(),
        options.firstSeed(),
        played.size(),
        all.size(),
        played.stream().filter(each -> each.hasFailed).count());
  }
}
