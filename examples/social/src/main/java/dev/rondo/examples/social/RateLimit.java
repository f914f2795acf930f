package dev.rondo.examples.social;

import java.time.Duration;
import java.time.InstantSource;
import org.springframework.stereotype.Service;

/**
 * Counts attempts in Rondo, so that all instances of the application share the limit. Each span of
 * time has a counter of its own, which expires.
 */
@Service
class RateLimit {
  private final RondoTemplate<String> rondo;
  private final InstantSource clock;

  RateLimit(RondoTemplate<String> rondo, InstantSource clock) {
    this.rondo = rondo;
    this.clock = clock;
  }

  /** Counts an attempt; false if there were more than {@code most} within the present span. */
  boolean allows(String attempt, int most, Duration span) {
    String key = "limit:" + attempt + ":" + clock.millis() / span.toMillis();
    rondo.opsForValue().setIfAbsent(key, "0", span);
    return rondo.opsForValue().increment(key) <= most;
  }
}
