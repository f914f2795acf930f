package dev.rondo.server.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A few commands on keys of their own, during up to three steps of a {@link FaultSchedule}. In each
 * step one command may go to a node that the step harms, and one to another node. Afterwards the
 * keys are only read.
 *
 * @param number among the scripts of its schedule
 * @param beginning runs before the first step; empty for nothing
 */
record ClientScript(int number, Subject subject, String beginning, List<Line> lines) {
  /**
   * A command.
   *
   * @param atNanos after the first step began
   * @param isWeak whether it asks for the weak level, in a cluster that has one
   */
  record Line(long atNanos, char node, String command, boolean isWeak) {}

  /** When the two commands of a step are sent. */
  private enum Timing {
    /** Right after the fault, before any node knows of it; the other when the failover is over. */
    AT_THE_FAULT,
    /** The fault interrupts them. */
    JUST_BEFORE,
    ANY_TIME
  }

  private static final List<Timing> TIMINGS =
      List.of(Timing.AT_THE_FAULT, Timing.JUST_BEFORE, Timing.AT_THE_FAULT, Timing.ANY_TIME);

  private static final int MAX_STEPS = 3;
  private static final long MILLI = 1_000_000;

  /** Between two numbers, so that increments do not make one out of the other. */
  private static final int INCREMENTS = 100;

  /** A prime: its multiples visit all scripts, and neighbours differ everywhere. */
  private static final long STRIDE = 2_654_435_761L;

  /** The digits of a number, each in a base of its own. */
  private static final class Digits {
    private long rest;

    Digits(long number) {
      this.rest = number;
    }

    int next(int base) {
      int digit = (int) (rest % base);
      rest /= base;
      return digit;
    }

    <T> T choose(List<T> choices) {
      return choices.get(next(choices.size()));
    }
  }

  /**
   * One script of the enumeration. Its place decides the commands; the seed only adds the exact
   * times, and which of several nodes are asked.
   *
   * @param nodes the letters of all
   */
  static ClientScript at(
      long place,
      int number,
      List<Subject> subjects,
      FaultSchedule schedule,
      String nodes,
      long seed) {
    Subject subject = subjects.get((int) (place % subjects.size()));
    List<String> commands = new ArrayList<>(subject.commands());
    subject.commands().subList(0, commands.size() / 2).forEach(_ -> commands.add(""));
    int steps = Math.min(MAX_STEPS, schedule.steps().size());
    int firstSteps = schedule.steps().size() - steps + 1;
    long count = (long) TIMINGS.size() * subject.beginnings().size() * firstSteps;
    for (int i = 0; i < 2 * steps; i++) {
      count *= commands.size();
    }
    Digits digits = new Digits(place / subjects.size() % count * (STRIDE % count) % count);
    Timing timing = digits.choose(TIMINGS);
    String beginning = digits.choose(subject.beginnings());
    int first = digits.next(firstSteps);
    RandomGenerator random = new SplittableRandom(seed * STRIDE + number);
    List<Line> lines = new ArrayList<>();
    for (int i = first; i < first + steps; i++) {
      Step step = schedule.steps().get(i);
      String others = nodes.replaceAll("[" + step.victims() + "]", "");
      for (boolean isVictim : List.of(true, false)) {
        String command = digits.choose(commands).replace("$", "" + (lines.size() + 1) * INCREMENTS);
        String asked = isVictim ? step.victims() : others;
        long atNanos = schedule.beginNanos(i) + delayNanos(timing, isVictim, step, random);
        char node = asked.charAt(random.nextInt(asked.length()));
        if (!command.isEmpty()) {
          lines.add(new Line(atNanos, node, command, isVictim || random.nextInt(3) == 0));
        }
      }
    }
    return new ClientScript(number, subject, beginning, lines);
  }

  private static long delayNanos(
      Timing timing, boolean isVictim, Step step, RandomGenerator random) {
    long length = step.millis() * MILLI;
    return switch (timing) {
      case AT_THE_FAULT ->
          isVictim ? 1 + random.nextLong(MILLI) : length - 1 - random.nextLong(length / 8);
      case JUST_BEFORE ->
          isVictim || random.nextBoolean()
              ? -random.nextLong(2 * MILLI)
              : random.nextLong(length / 2);
      // the nodes' views change most in the beginning
      case ANY_TIME -> random.nextLong(random.nextBoolean() ? length : length / 8);
    };
  }
}
