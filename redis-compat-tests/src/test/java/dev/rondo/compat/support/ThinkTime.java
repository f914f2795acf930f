package dev.rondo.compat.support;

import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * The pause between two requests of a client that runs while a test waits for something else.
 * Without it such clients take all processors. {@code -Drondo.faults.thinking=0} removes it.
 */
public final class ThinkTime {

  public static final Duration LONGEST =
      Duration.ofMillis(Integer.getInteger("rondo.faults.thinking", Effort.of(200, 30)));

  private ThinkTime() {}

  /** Pauses for a random time. */
  public static void pass() {
    LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(LONGEST.toNanos() + 1));
  }
}
