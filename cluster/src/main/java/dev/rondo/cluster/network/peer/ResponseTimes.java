package dev.rondo.cluster.network.peer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Estimates the time within which 95 of 100 answers of a node arrive. A slower answer raises the
 * estimate by a step, a faster one lowers it by a nineteenth of that step, so it converges where
 * one of twenty answers is slower. Steps are a share of the estimate, because times differ by
 * orders of magnitude. It follows a change within some tens (slower) or hundreds (faster) of
 * answers. Thread-safe.
 */
final class ResponseTimes {
  static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int STEPS_UP = 19;
  private static final int STEPS_IN_ALL = 200;

  private final AtomicLong estimateNanos = new AtomicLong(FIRST_NANOS);

  /** Adds the duration of an answer, or of a request without one. */
  void add(long elapsedNanos) {
    estimateNanos.accumulateAndGet(elapsedNanos, ResponseTimes::next);
  }

  private static long next(long estimate, long elapsed) {
    long step = estimate / STEPS_IN_ALL;
    long moved = elapsed > estimate ? estimate + STEPS_UP * step : estimate - step;
    return Math.clamp(moved, MIN_NANOS, MAX_NANOS);
  }

  /** The estimate, in nanoseconds. */
  long slowNanos() {
    return estimateNanos.get();
  }
}
