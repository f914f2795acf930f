package dev.rondo.server.admin.capacity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Finds the script that runs most often with keys of several slots, which costs round trips between
 * nodes. Thread-safe.
 */
public final class SpreadScripts {
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Applications have a few dozen scripts; further ones are not counted. */
  private static final int MAX_NAMES = 256;

  /**
   * A script or function.
   *
   * @param name its SHA-1, or the function's name
   */
  public record Runs(String name, long inAMinute) {}

  private final LongSupplier nanoClock;

  @GuardedBy("this")
  private Map<String, Long> thisMinute = new HashMap<>();

  @GuardedBy("this")
  private Map<String, Long> lastMinute = Map.of();

  @GuardedBy("this")
  private long beganNanos;

  public SpreadScripts(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.beganNanos = nanoClock.getAsLong();
  }

  public synchronized void ran(String name) {
    advance();
    if (thisMinute.size() < MAX_NAMES || thisMinute.containsKey(name)) {
      thisMinute.merge(name, 1L, Long::sum);
    }
  }

  /** The one with the most runs in this minute or the last. */
  public synchronized Optional<Runs> busiest() {
    advance();
    return Stream.concat(lastMinute.entrySet().stream(), thisMinute.entrySet().stream())
        .max(Map.Entry.comparingByValue())
        .map(most -> new Runs(most.getKey(), most.getValue()));
  }

  @GuardedBy("this")
  private void advance() {
    long minutes = (nanoClock.getAsLong() - beganNanos) / MINUTE_NANOS;
    if (minutes > 0) {
      lastMinute = minutes == 1 ? thisMinute : Map.of();
      thisMinute = new HashMap<>();
      beganNanos += minutes * MINUTE_NANOS;
    }
  }
}
