package dev.rondo.examples.social.day;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The outcomes of all requests, hour by hour. Safe for use by several threads. */
final class Journal {
  /**
   * A request that was answered.
   *
   * @param atMillis when it was due, since the hour began
   * @param millis from then until the answer
   */
  record Answer(long atMillis, double millis) {}

  /** Something to be seen in the picture, or to be explained. */
  record Event(long atMillis, String text) {}

  /** A part of the day. */
  static final class Hour {
    final String name;
    final List<Answer> answers = new ArrayList<>();
    final List<Event> failures = new ArrayList<>();
    final List<Event> lostSessions = new ArrayList<>();
    final List<Event> marks = new ArrayList<>();
    private final long beganNanos = System.nanoTime();
    private long endedNanos;

    private Hour(String name) {
      this.name = name;
    }

    long lengthMillis() {
      return millisAt(endedNanos);
    }

    private long millisAt(long nanos) {
      return (nanos - beganNanos) / 1_000_000;
    }

    /** The time within which this share of the answers came. */
    double percentile(double share) {
      double[] sorted = answers.stream().mapToDouble(Answer::millis).sorted().toArray();
      return sorted.length == 0
          ? 0
          : sorted[(int) Math.min(sorted.length - 1, share * sorted.length)];
    }
  }

  private final List<Hour> hours = new ArrayList<>();
  private int expiredSessions;

  /** Ends the present hour and begins another one. */
  synchronized void begin(String name) {
    end();
    hours.add(new Hour(name));
  }

  synchronized void end() {
    if (!hours.isEmpty() && present().endedNanos == 0) {
      present().endedNanos = System.nanoTime();
    }
  }

  private Hour present() {
    return hours.get(hours.size() - 1);
  }

  /** Notes an answer in the hour in which the request was due. */
  synchronized void answered(long dueNanos) {
    int i = hours.size() - 1;
    while (i > 0 && dueNanos < hours.get(i).beganNanos) {
      i--;
    }
    Hour hour = hours.get(i);
    double millis = (System.nanoTime() - dueNanos) / 1e6;
    hour.answers.add(new Answer(Math.max(0, hour.millisAt(dueNanos)), millis));
  }

  synchronized void failed(String reason) {
    present().failures.add(now(reason));
  }

  synchronized void lostSession(String reason) {
    present().lostSessions.add(now(reason));
  }

  synchronized void expiredSession() {
    expiredSessions++;
  }

  synchronized void mark(String text) {
    present().marks.add(now(text));
  }

  private Event now(String text) {
    return new Event(present().millisAt(System.nanoTime()), text);
  }

  synchronized List<Hour> hours() {
    return List.copyOf(hours);
  }

  /** Prints a line for each hour, and all that went wrong; true if nothing did. */
  synchronized boolean report(PrintStream out) {
    out.printf(
        Locale.ROOT,
        "%n%-40s %8s %7s %9s %8s %8s %8s %8s %5s%n",
        "hour",
        "requests",
        "failed",
        "answered",
        "50 %",
        "99 %",
        "99.9 %",
        "longest",
        "lost");
    long answers = 0;
    long failures = 0;
    long lost = 0;
    for (Hour hour : hours) {
      line(
          out,
          hour.name,
          hour.answers.size(),
          hour.failures.size(),
          hour.lostSessions.size(),
          hour);
      answers += hour.answers.size();
      failures += hour.failures.size();
      lost += hour.lostSessions.size();
    }
    Hour day = new Hour("the whole day");
    hours.forEach(hour -> day.answers.addAll(hour.answers));
    line(out, day.name, answers, failures, lost, day);
    out.printf(
        "%nTimes are in ms. %d sessions expired because their users were idle.%n", expiredSessions);
    for (Hour hour : hours) {
      list(out, hour.name, "failed", hour.failures);
      list(out, hour.name, "lost session", hour.lostSessions);
    }
    return failures + lost == 0;
  }

  private static void line(
      PrintStream out, String name, long answers, long failures, long lost, Hour times) {
    out.printf(
        Locale.ROOT,
        "%-40s %8d %7d %7.3f %% %8.0f %8.0f %8.0f %8.0f %5d%n",
        name,
        answers + failures,
        failures,
        100.0 * answers / Math.max(1, answers + failures),
        times.percentile(0.5),
        times.percentile(0.99),
        times.percentile(0.999),
        times.percentile(1),
        lost);
  }

  private static void list(PrintStream out, String hour, String what, List<Event> events) {
    events.forEach(event ->
        out.printf(
            Locale.ROOT, "%s, %.1f s: %s: %s%n", hour, event.atMillis() / 1e3, what, event.text()));
  }
}
