package dev.rondo.server.simulation;

import dev.rondo.cluster.simulation.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The faults that many {@link ClientScript scripts} share, one after the other. All is well at the
 * end.
 */
record FaultSchedule(List<Step> steps) {
  private static final int STORM_STEPS = 8;
  private static final int MAX_STORM_MILLIS = 3000;
  private static final Step END = Fault.CALM.of("A").getFirst();

  /** All sequences of so many faults. */
  static List<FaultSchedule> all(List<Step> faults, int shortest, int longest) {
    List<FaultSchedule> schedules = new ArrayList<>();
    List<List<Step>> sequences = List.of(List.of());
    for (int length = 1; length <= longest; length++) {
      sequences =
          sequences.stream()
              .flatMap(first -> faults.stream().map(last -> with(first, last)))
              .filter(FaultSchedule::keepsAMajorityOfDisks)
              .toList();
      if (length >= shortest) {
        sequences.forEach(sequence -> schedules.add(of(sequence)));
      }
    }
    return schedules;
  }

  /** Random faults that follow each other closely, or overlap. */
  static FaultSchedule storm(List<Step> faults, RandomGenerator random) {
    List<Step> steps = List.of();
    while (steps.size() < STORM_STEPS) {
      int millis = 10 + random.nextInt(random.nextBoolean() ? 700 : MAX_STORM_MILLIS);
      Step fault = faults.get(random.nextInt(faults.size()));
      List<Step> more = with(steps, fault.lasting(millis, random.nextInt(3) == 0));
      steps = keepsAMajorityOfDisks(more) ? more : steps;
    }
    return of(steps);
  }

  static FaultSchedule of(List<Step> faults) {
    return new FaultSchedule(with(faults, END));
  }

  /** A write is on two disks at least, so only one machine may lose data. */
  private static boolean keepsAMajorityOfDisks(List<Step> steps) {
    return steps.stream().filter(Step::losesData).map(Step::nodes).distinct().count() <= 1;
  }

  private static List<Step> with(List<Step> first, Step last) {
    return Stream.concat(first.stream(), Stream.of(last)).toList();
  }

  /** This schedule with a calm step in place of each one that a reduction omits. */
  FaultSchedule playedIn(Schedule run) {
    List<Step> played = new ArrayList<>();
    for (Step step : steps.subList(0, steps.size() - 1)) {
      boolean plays = run.plays("s" + played.size(), step + ", for " + step.millis() + " ms");
      played.add(plays ? step : END.lasting(step.millis(), step.overlaps()));
    }
    return of(played);
  }

  /** When a step begins, after the first one began. */
  long beginNanos(int step) {
    return steps.subList(0, step).stream().mapToLong(Step::millis).sum() * 1_000_000;
  }

  /** Whether two nodes could not reach each other from one moment to another. */
  boolean separates(char one, char other, long fromNanos, long toNanos) {
    for (int i = 0; i < steps.size(); i++) {
      if (beginNanos(i) <= fromNanos && toNanos < beginNanos(i + 1)) {
        return steps.get(i).separates(one, other);
      }
    }
    return false;
  }
}
