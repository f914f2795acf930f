package dev.rondo.storage.memory;

import dev.rondo.storage.key.Key;
import java.time.InstantSource;

/** How long ago the rows in memory were used. Thread-safe. */
public final class IdleTimes {
  private final Generations generations;
  private final InstantSource clock;

  /** The time of uses, in seconds since 1970. Asking the clock for each would cost too much. */
  private volatile int second;

  IdleTimes(Generations generations, InstantSource clock) {
    this.generations = generations;
    this.clock = clock;
    var unused = nowSecond();
  }

  /** The last reading of the clock, in seconds since 1970. */
  int second() {
    return second;
  }

  /** Reads the clock, also for the uses that follow. */
  int nowSecond() {
    int now = (int) Math.max(1, clock.millis() / 1000);
    second = now;
    return now;
  }

  /** How many milliseconds ago a row was used, to about a second; -1 when it is not here. */
  public long idleMillis(Key physical) {
    Integer lastUse = generations.current().rows.with(physical, Head::lastUse);
    return lastUse == null ? -1 : Math.max(0, nowSecond() - lastUse) * 1000L;
  }

  public void setIdleMillis(Key physical, long idleMillis) {
    var unused =
        generations
            .current()
            .rows
            .with(
                physical,
                head -> {
                  head.lastUse((int) Math.max(0, nowSecond() - idleMillis / 1000));
                  return true;
                });
  }
}
