package dev.rondo.server.admin.doctor;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A node's load, in memory: the samples of the last hour, and their summaries for the last day.
 * Thread-safe.
 */
public final class History {
  /** The time between two samples. */
  public static final int PERIOD_MILLIS = 5000;

  static final int SUMMARY_MILLIS = 300_000;
  static final int MAX_CODES = 8;

  private static final int MAX_SAMPLES = 3_600_000 / PERIOD_MILLIS;
  private static final int MAX_SUMMARIES = 86_400_000 / SUMMARY_MILLIS;

  /** A script can begin an error with any word, also with a session id. */
  private static final Pattern CODE = Pattern.compile("[A-Z_]+");

  @GuardedBy("this")
  private final Deque<Sample> samples = new ArrayDeque<>();

  @GuardedBy("this")
  private final Deque<Sample> summaries = new ArrayDeque<>();

  /** The summary whose period has not ended. */
  @GuardedBy("this")
  private @Nullable Sample open;

  /**
   * What happened in one period. A summary has the sums of the counts, the last {@code diskBytes}
   * and {@code keys}, and the peaks of all else.
   *
   * @param timeMillis its end, since 1970; a multiple of the period, so that all nodes have the
   *     same
   * @param latencyMicros the 99th percentile of the commands
   * @param diskReads the reads that waited for the disk
   * @param diskBytes the size of the table files and the body log
   * @param processorPermille of the node's CPUs
   * @param capacityPermille of its scarcest resource
   * @param keys on the node, in all databases
   * @param residentBytes of the process; null if it is unknown
   * @param nodeMemoryBytes the limit of the former
   * @param errorCodes the most frequent of the errors; null for none
   * @param spanMillis how much time a summary has samples of; null in a sample
   */
  public record Sample(
      long timeMillis,
      long requests,
      long errors,
      long latencyMicros,
      long reads,
      long diskReads,
      long diskBytes,
      long processorPermille,
      long capacityPermille,
      long keys,
      @Nullable Long residentBytes,
      long nodeMemoryBytes,
      @Nullable Map<String, Long> errorCodes,
      @Nullable Long spanMillis) {

    private static Sample emptySummary(long endMillis) {
      return new Sample(endMillis, 0, 0, 0, 0, 0, 0, 0, 0, 0, null, 0, null, 0L);
    }

    private Sample plus(Sample next) {
      Map<String, Long> codes = new HashMap<>(Objects.requireNonNullElse(errorCodes, Map.of()));
      if (next.errorCodes != null) {
        next.errorCodes.forEach((code, count) -> codes.merge(code, count, Long::sum));
      }
      return new Sample(
          timeMillis,
          requests + next.requests,
          errors + next.errors,
          Math.max(latencyMicros, next.latencyMicros),
          reads + next.reads,
          diskReads + next.diskReads,
          next.diskBytes,
          Math.max(processorPermille, next.processorPermille),
          Math.max(capacityPermille, next.capacityPermille),
          next.keys,
          peak(residentBytes, next.residentBytes),
          Math.max(nodeMemoryBytes, next.nodeMemoryBytes),
          mostFrequent(codes),
          Objects.requireNonNull(spanMillis) + PERIOD_MILLIS);
    }

    private static @Nullable Long peak(@Nullable Long one, @Nullable Long other) {
      return one == null || (other != null && other > one) ? other : one;
    }
  }

  /** Some samples and summaries, the oldest first. */
  public record Samples(List<Sample> samples, List<Sample> summaries) {}

  /** The {@link Sample#errorCodes} for the counts of errors by their code. */
  public static @Nullable Map<String, Long> mostFrequent(Map<String, Long> counts) {
    Map<String, Long> kept = new TreeMap<>();
    counts.entrySet().stream()
        .filter(count -> count.getValue() > 0 && CODE.matcher(count.getKey()).matches())
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(MAX_CODES)
        .forEach(count -> kept.put(count.getKey(), count.getValue()));
    return kept.isEmpty() ? null : kept;
  }

  /** Adds the node's own latest sample, and summarizes it. */
  public synchronized void add(Sample sample) {
    append(samples, sample, MAX_SAMPLES);
    long end = -Math.floorDiv(-sample.timeMillis(), SUMMARY_MILLIS) * SUMMARY_MILLIS;
    if (open != null && open.timeMillis() != end) {
      append(summaries, open, MAX_SUMMARIES);
      open = null;
    }
    open = Objects.requireNonNullElse(open, Sample.emptySummary(end)).plus(sample);
    if (sample.timeMillis() == end) {
      append(summaries, open, MAX_SUMMARIES);
      open = null;
    }
  }

  private static void append(Deque<Sample> series, Sample sample, int max) {
    if (series.size() == max) {
      series.removeFirst();
    }
    series.addLast(sample);
  }

  /** The time of the latest sample; 0 for none. */
  synchronized long latestMillis() {
    return endOf(samples);
  }

  private static long endOf(Deque<Sample> series) {
    return series.isEmpty() ? 0 : series.getLast().timeMillis();
  }

  /** Adds to a copy those samples and summaries that are later than all present ones. */
  synchronized void addNew(Samples more) {
    appendNew(samples, more.samples(), MAX_SAMPLES);
    appendNew(summaries, more.summaries(), MAX_SUMMARIES);
  }

  private static void appendNew(Deque<Sample> series, List<Sample> more, int max) {
    long latest = endOf(series);
    more.stream()
        .filter(sample -> sample.timeMillis() > latest)
        .forEach(sample -> append(series, sample, max));
  }

  /** The samples and summaries that end later than a moment. */
  public synchronized Samples after(long millis) {
    return new Samples(tail(samples, millis), tail(summaries, millis));
  }

  private static List<Sample> tail(Deque<Sample> series, long afterMillis) {
    Deque<Sample> later = new ArrayDeque<>();
    for (Iterator<Sample> back = series.descendingIterator(); back.hasNext(); ) {
      Sample sample = back.next();
      if (sample.timeMillis() <= afterMillis) {
        break;
      }
      later.addFirst(sample);
    }
    return List.copyOf(later);
  }
}
