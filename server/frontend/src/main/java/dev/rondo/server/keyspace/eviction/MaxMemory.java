package dev.rondo.server.keyspace.eviction;

import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.server.command.dispatch.DataLimit;
import dev.rondo.server.config.EvictionPolicy;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.HybridClock;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Applies the limits of the stored data: decides whether a command may add data, and starts the
 * {@link Evictor}. Without limits until {@link #enforce} is called. Thread-safe, except {@link
 * #tick}.
 */
public final class MaxMemory implements DataLimit {
  /**
   * Settings that are asked for when they are needed.
   *
   * @param samples {@code maxmemory-samples}
   * @param logFactor {@code lfu-log-factor}
   * @param decayMinutes {@code lfu-decay-time}
   */
  public record Tuning(IntSupplier samples, LongSupplier logFactor, LongSupplier decayMinutes) {}

  /** Effects of eviction on the rest of the node. Called on any thread. */
  public interface Effects {
    /** A key was evicted. */
    void evicted();

    /** Starts or stops delaying commands that add data; see {@link #holdsBack}. */
    void holdsBack(boolean anything);
  }

  private static final Limits NONE =
      new Limits(0, 0, EvictionPolicy.NOEVICTION, List.of(), List.of());

  private final Store store;
  private final Tuning tuning;
  private final InstantSource clock;
  private final Evictor evictor;
  private volatile Limits limits = NONE;
  private volatile boolean isSet;
  private volatile @Nullable UseCounts uses;
  private volatile long exceededSinceMillis;
  private final AtomicLong exceededMillisBefore = new AtomicLong();

  /**
   * @param keyspace deletes keys
   * @param coordinates whether this node coordinates a slot, so that it evicts the slot's keys
   * @param random chooses where to search
   */
  public MaxMemory(
      Store store,
      Keyspace keyspace,
      IntPredicate coordinates,
      Tuning tuning,
      Effects effects,
      InstantSource clock,
      HybridClock hybridClock,
      RandomGenerator random) {
    this.store = store;
    this.tuning = tuning;
    this.clock = clock;
    this.evictor =
        new Evictor(
            store,
            keyspace,
            coordinates,
            () -> limits,
            new Ranking(),
            effects,
            clock,
            hybridClock,
            random);
  }

  private final class Ranking implements Evictor.Ranking {
    @Override
    public int samples() {
      return tuning.samples().getAsInt();
    }

    @Override
    public int useCount(Key key) {
      UseCounts counts = uses;
      return counts == null ? 0 : counts.of(key);
    }
  }

  /** Replaces the limits. */
  public void enforce(Limits newLimits) {
    if (!newLimits.countUses()) {
      uses = null;
    } else if (uses == null) {
      uses =
          new UseCounts(
              clock,
              () -> ThreadLocalRandom.current().nextDouble(),
              tuning.logFactor(),
              tuning.decayMinutes());
    }
    limits = newLimits;
    isSet = newLimits.scopes().length > 0;
    evictor.forgetExhausted();
    if (newLimits.areExceeded(store)) {
      evictor.wake();
    }
  }

  @Override
  public boolean isSet() {
    return isSet;
  }

  @Override
  public boolean refuses(int database) {
    Limits now = limits;
    boolean isExceeded = false;
    for (int scope : now.scopes()) {
      boolean concerns = scope == database || scope == Limits.ALL_DATABASES;
      if (concerns && now.excessBytes(store, scope) > 0) {
        if (evictor.isExhausted(scope) || !now.mayEvictAny(store, scope)) {
          return true;
        }
        isExceeded = true;
      }
    }
    if (isExceeded) {
      evictor.wake();
    }
    return false;
  }

  /** Whether the policies may allow to evict any of the present keys. */
  public boolean mayEvictAny() {
    return limits.mayEvictAny(store, Limits.ALL_DATABASES);
  }

  @Override
  public boolean holdsBack(int database) {
    return evictor.holdsBack(database);
  }

  @Override
  public boolean countsUses() {
    return uses != null;
  }

  @Override
  public void used(Key key) {
    UseCounts counts = uses;
    if (counts != null) {
      counts.used(key);
    }
  }

  /** A key was restored with this frequency. */
  public void restored(Key key, int frequency) {
    UseCounts counts = uses;
    if (counts != null) {
      counts.set(key, frequency);
    }
  }

  /**
   * The frequency of a key, from 0 to 255 as in OBJECT FREQ; -1 when its policy does not count
   * that.
   */
  public int frequency(Key key) {
    UseCounts counts = uses;
    if (counts == null || limits.policyOf(key).order() != EvictionPolicy.Order.FREQUENCY) {
      return -1;
    }
    return counts.of(key);
  }

  /**
   * To be called ten times a second, on one thread, because data also come from other nodes,
   * without a command.
   */
  public void tick() {
    evictor.commit();
    if (!isSet && exceededSinceMillis == 0) {
      return;
    }
    Limits now = limits;
    for (int scope : now.scopes()) {
      if (now.excessBytes(store, scope) == 0) {
        evictor.forgetExhausted(scope);
      }
    }
    boolean isExceeded = now.areExceeded(store);
    countExceededTime(isExceeded);
    if (isExceeded) {
      evictor.wake();
    }
  }

  private synchronized void countExceededTime(boolean isExceeded) {
    long since = exceededSinceMillis;
    if (isExceeded) {
      exceededSinceMillis = since == 0 ? clock.millis() : since;
    } else if (since != 0) {
      exceededMillisBefore.addAndGet(clock.millis() - since);
      exceededSinceMillis = 0;
    }
  }

  /** How long the data has exceeded a limit now, in milliseconds; 0 when it does not. */
  public long exceededNowMillis() {
    long since = exceededSinceMillis;
    return since == 0 ? 0 : Math.max(0, clock.millis() - since);
  }

  /** How long the data has exceeded a limit since the start or a reset, in milliseconds. */
  public long exceededMillis() {
    return exceededMillisBefore.get() + exceededNowMillis();
  }

  /** Counts both times from zero again, as CONFIG RESETSTAT does. */
  public synchronized void resetExceededMillis() {
    exceededMillisBefore.set(0);
    if (exceededSinceMillis != 0) {
      exceededSinceMillis = clock.millis();
    }
  }
}
