package dev.rondo.server.admin.doctor;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node's load in the last hour, in memory. Thread-safe. */
public final class History {
  /** The time between two samples. */
  public static final int PERIOD_MILLIS = 5000;

  private static final int MAX_SAMPLES = 3_600_000 / PERIOD_MILLIS;

  @GuardedBy("this")
  private final Deque<Sample> samples = new ArrayDeque<>();

  /**
   * What happened in one period.
   *
   * @param timeMillis its end, since 1970; a multiple of the period, so that all nodes have the
   *     same
   * @param latencyMicros the 99th percentile of the commands
   * @param diskReads the reads that waited for the disk
   * @param diskBytes the size of the table files and the body log
   * @param processorPermille of the node's CPUs; null from release 0.1.0
   * @param capacityPermille of its scarcest resource; the same
   * @param keys on the node, in all databases; the same
   */
  public record Sample(
      long timeMillis,
      long requests,
      long errors,
      long latencyMicros,
      long reads,
      long diskReads,
      long diskBytes,
      @Nullable Long processorPermille,
      @Nullable Long capacityPermille,
      @Nullable Long keys) {}

  /** Some samples, the oldest first. */
  public record Samples(List<Sample> samples) {}

  /** Adds the latest sample. */
  public synchronized void add(Sample sample) {
    if (samples.size() == MAX_SAMPLES) {
      samples.removeFirst();
    }
    samples.addLast(sample);
  }

  /** The time of the latest sample; 0 for none. */
  synchronized long latestMillis() {
    return samples.isEmpty() ? 0 : samples.getLast().timeMillis();
  }

  /** Adds those samples that are later than all present ones. */
  synchronized void addNew(Samples more) {
    long latest = latestMillis();
    more.samples().stream().filter(sample -> sample.timeMillis() > latest).forEach(this::add);
  }

  /** The samples that are later than a moment. */
  public synchronized Samples after(long millis) {
    Deque<Sample> later = new ArrayDeque<>();
    for (Iterator<Sample> back = samples.descendingIterator(); back.hasNext(); ) {
      Sample sample = back.next();
      if (sample.timeMillis() <= millis) {
        break;
      }
      later.addFirst(sample);
    }
    return new Samples(List.copyOf(later));
  }
}
