package dev.rondo.server.admin.metrics;

import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.engine.DiskStore;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a recent sample of each database for INFO, because exact statistics would cost every write.
 * One database is read at a time, and pauses keep the work below 0.5% of a thread. Thread-safe.
 */
public final class KeySampler {
  private static final Logger LOG = LoggerFactory.getLogger(KeySampler.class);
  private static final long MIN_PAUSE_MILLIS = 1_000;
  private static final long MAX_PAUSE_MILLIS = 60_000;
  private static final int PAUSE_FACTOR = 200;

  private final DiskStore store;
  private final InstantSource clock;
  private final AtomicReferenceArray<KeySample> samples;

  /** When the next round begins; {@link Long#MAX_VALUE} during a round. */
  private volatile long dueMillis;

  public KeySampler(DiskStore store, int databases, InstantSource clock) {
    this.store = store;
    this.clock = clock;
    this.samples = new AtomicReferenceArray<>(databases);
  }

  /** The latest sample of a database; an empty one if there is none. */
  public KeySample of(int database) {
    return Objects.requireNonNullElseGet(samples.get(database), KeySample::new);
  }

  /** To be called a few times a second, by one thread. */
  public void tick() {
    long nowMillis = clock.millis();
    if (nowMillis >= dueMillis) {
      dueMillis = Long.MAX_VALUE;
      sampleFrom(0, nowMillis);
    }
  }

  private void sampleFrom(int first, long startedMillis) {
    for (int database = first; database < samples.length(); database++) {
      if (store.size(database) > 0) {
        sample(database, startedMillis);
        return;
      }
      samples.set(database, new KeySample());
    }
    long nowMillis = clock.millis();
    long pauseMillis = PAUSE_FACTOR * (nowMillis - startedMillis);
    dueMillis = nowMillis + Math.clamp(pauseMillis, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
  }

  private void sample(int database, long startedMillis) {
    KeySample sample = new KeySample();
    store.sample(
        database,
        entry -> {
          if (entry.isLive(startedMillis)) {
            sample.add(entry, startedMillis);
          }
        },
        Completions.of(
            _ -> {
              samples.set(database, sample);
              sampleFrom(database + 1, startedMillis);
            },
            cause -> {
              LOG.debug("database {} keeps its earlier sample", database, cause);
              sampleFrom(database + 1, startedMillis);
            }));
  }
}
