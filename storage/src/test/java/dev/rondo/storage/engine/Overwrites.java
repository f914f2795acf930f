package dev.rondo.storage.engine;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.entry.Entry;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Fills a store with sessions, and replaces them at random; for measurements of the collector. */
final class Overwrites {
  private static final int WRITES_PER_COMMIT = 64;
  private static final int IN_FLIGHT = 256;
  private static final int MAX_EVICTIONS = 1000;

  /** A round frees this share of the garbage. */
  private static final int ROUND_DIVISOR = 6;

  private final TestStore store;
  private final BodyLog bodies;
  private final int sessions;
  private final byte[][] values;
  private final SplittableRandom random = new SplittableRandom(1);
  private final Queue<CompletableFuture<Boolean>> inFlight = new ArrayDeque<>();
  private final long liveBytes;
  private long writes;

  Overwrites(TestStore store, int sessions, int valueBytes) {
    this.store = store;
    this.bodies = store.store.parts().bodies;
    this.sessions = sessions;
    this.values = new byte[1024][valueBytes];
    Stream.of(values).forEach(random::nextBytes);
    for (int row = 0; row < sessions; row++) {
      set(row);
    }
    drain();
    this.liveBytes = bodies.diskBytes();
  }

  private void set(int row) {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    store.store.mutate(
        StoreCeilings.key(row),
        store.setting(values[row % values.length], Entry.NO_EXPIRY),
        TestStore.completing(answer));
    inFlight.add(answer);
    if (inFlight.size() == IN_FLIGHT) {
      inFlight.remove().join();
    }
    if (++writes % WRITES_PER_COMMIT == 0) {
      store.commit();
    }
  }

  private void drain() {
    inFlight.forEach(CompletableFuture::join);
    inFlight.clear();
    store.commit();
  }

  /** Replaces one session. */
  void next() {
    set(random.nextInt(sessions));
  }

  long writes() {
    return writes;
  }

  double bytesPerSession() {
    return (double) liveBytes / sessions;
  }

  /** The size of the body log over that of its live bodies. */
  double diskFactor() {
    return (double) bodies.diskBytes() / liveBytes;
  }

  /** Collects until the files are as after a long time. The caller keeps other rounds away. */
  void reachSteadyState() {
    for (long end = writes + 2L * sessions; writes < end; ) {
      fillDisk();
      var _ = collect();
    }
  }

  /** Lets the files grow to the size that {@code rondo plan} allows, and empties the cache. */
  void prepareColdRound() {
    fillDisk();
    store.writeTable();
    // the store's timer may end an eviction early
    for (int tries = 0; hasCachedHeads(); tries++) {
      if (tries == MAX_EVICTIONS) {
        throw new IllegalStateException("the cache cannot be emptied");
      }
      store.evict();
    }
  }

  private boolean hasCachedHeads() {
    return random
        .ints(1000, 0, sessions)
        .anyMatch(row -> store.store.parts().memory.peek(StoreCeilings.key(row)) != null);
  }

  private void fillDisk() {
    while (diskFactor() < 2) {
      next();
    }
    drain();
  }

  /** Runs a round, and returns how many bytes the files have lost. */
  long collect() {
    long before = bodies.diskBytes();
    store.store.parts().collector.collect(liveBytes / ROUND_DIVISOR);
    return before - bodies.diskBytes();
  }
}
