package dev.rondo.server.admin.capacity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How many CPUs this process keeps busy. It comes from regular samples, so reading it changes
 * nothing. Thread-safe.
 */
public final class CpuUse {
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Sample(long nanos, long usedNanos) {
    double coresSince(Sample earlier) {
      return (double) (usedNanos - earlier.usedNanos) / Math.max(1, nanos - earlier.nanos);
    }
  }

  private final LongSupplier nanoClock;
  private final LongSupplier usedNanos;

  @GuardedBy("this")
  private final Deque<Sample> samples = new ArrayDeque<>();

  /**
   * @param usedNanos the CPU time of the process
   */
  public CpuUse(LongSupplier nanoClock, LongSupplier usedNanos) {
    this.nanoClock = nanoClock;
    this.usedNanos = usedNanos;
    samples.add(new Sample(nanoClock.getAsLong(), usedNanos.getAsLong()));
  }

  /** Takes a sample, every few seconds; returns the mean since the last one. */
  public synchronized double sample() {
    Sample now = new Sample(nanoClock.getAsLong(), usedNanos.getAsLong());
    double cores = now.coresSince(samples.getLast());
    samples.add(now);
    while (samples.size() > 2 && now.nanos() - samples.getFirst().nanos() > WINDOW_NANOS) {
      samples.removeFirst();
    }
    return cores;
  }

  /** The mean of the last minute. */
  public synchronized double cores() {
    return samples.getLast().coresSince(samples.getFirst());
  }
}
