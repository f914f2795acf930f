package dev.rondo.storage;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Waits for other threads: long enough for an overloaded machine, and briefly on an idle one. */
public final class Patience {
  private Patience() {}

  public static ConditionFactory await() {
    return Awaitility.await()
        .dontCatchUncaughtExceptions() // they may be of a test that runs beside
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(10));
  }
}
