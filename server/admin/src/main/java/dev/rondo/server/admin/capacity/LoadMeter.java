package dev.rondo.server.admin.capacity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Measures the load of this node, its slots and its keys, from a sample of the commands that run
 * here: all while there are few, one in up to {@value #MAX_PERIOD} of each thread's when there are
 * many. Rates are exponential averages with a time constant of {@value #MEMORY_SECONDS} seconds.
 *
 * <p>Thread-safe. A command outside of the sample costs one counter of its thread.
 */
public final class LoadMeter {
  static final int MAX_PERIOD = 1024;
  static final int MEMORY_SECONDS = 60;

  /** The approximate number of samples a second before fewer commands are sampled. */
  private static final double SAMPLES_PER_SECOND = 500;

  private static final int KEYS_COUNTED = 128;
  private static final int MAX_KEYS_OF_COMMAND = 16;

  /** Longer keys are counted for their slot, but not kept. */
  private static final int MAX_KEY_BYTES = 1024;

  private static final double NANOS_A_SECOND = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier nanoClock;
  private final long startedNanos;
  private final ThreadLocal<Turn> turns = ThreadLocal.withInitial(Turn::new);
  private volatile int period = 1;

  // under the lock of this object
  @GuardedBy("this")
  private final double[] slotOperations = new double[Slots.COUNT];

  @GuardedBy("this")
  private final double[] slotBytes = new double[Slots.COUNT];

  private final SpaceSaving<Key> keys = new SpaceSaving<>(KEYS_COUNTED);

  @GuardedBy("this")
  private long fadedNanos;

  @GuardedBy("this")
  private long operationsSinceFading;

  /** How many commands of a thread are skipped until one is sampled. */
  private static final class Turn {
    private int left;
  }

  /**
   * The load of a slot.
   *
   * @param operations per second
   * @param bytes of requests and replies, per second
   */
  public record SlotLoad(int slot, double operations, double bytes) {}

  /**
   * The load of a key.
   *
   * @param operations per second; an upper bound
   * @param error by how much that may be too high
   */
  public record KeyLoad(Key key, double operations, double error) {}

  /**
   * The load of this node.
   *
   * @param operations on keys, per second; each key of a command counts
   * @param bytes of their requests and replies, per second
   * @param slots the busiest, the busiest first
   * @param keys the hottest, the hottest first
   */
  public record Load(double operations, double bytes, List<SlotLoad> slots, List<KeyLoad> keys) {
    public Load {
      slots = List.copyOf(slots);
      keys = List.copyOf(keys);
    }
  }

  /**
   * @param nanoClock measures how much time has passed
   */
  public LoadMeter(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.startedNanos = nanoClock.getAsLong();
    this.fadedNanos = startedNanos;
  }

  /**
   * Whether a command that has just run belongs to the sample; if so, {@link #ran} must be called
   * with the result.
   *
   * @return 0 for no; otherwise how many commands it stands for
   */
  public int sampled() {
    Turn turn = turns.get();
    if (--turn.left > 0) {
      return 0;
    }
    int now = period;
    turn.left = now;
    return now;
  }

  /**
   * A sampled command has run.
   *
   * @param standsFor what {@link #sampled} answered
   * @param named its keys
   * @param bytes of its request and its reply
   */
  public void ran(int standsFor, List<Key> named, long bytes) {
    int count = Math.min(named.size(), MAX_KEYS_OF_COMMAND);
    synchronized (this) {
      operationsSinceFading += (long) standsFor * count;
      if (operationsSinceFading > 2 * SAMPLES_PER_SECOND * period) {
        period = periodFor(operationsSinceFading); // a sudden load need not wait for the next tick
      }
      for (int i = 0; i < count; i++) {
        Key key = named.get(i);
        int slot = key.slot();
        slotOperations[slot] += standsFor;
        slotBytes[slot] += (double) standsFor * bytes / count;
        if (key.bytes().length <= MAX_KEY_BYTES) {
          keys.add(key, standsFor);
        }
      }
    }
  }

  /** Reduces the weight of old samples, once a second at most; to be called at least as often. */
  public synchronized void tick() {
    long now = nanoClock.getAsLong();
    if (now - fadedNanos < NANOS_A_SECOND) {
      return;
    }
    double factor = Math.exp((fadedNanos - now) / NANOS_A_SECOND / MEMORY_SECONDS);
    double recentRate = operationsSinceFading * NANOS_A_SECOND / (now - fadedNanos);
    operationsSinceFading = 0;
    fadedNanos = now;

    for (int slot = 0; slot < Slots.COUNT; slot++) {
      slotOperations[slot] *= factor;
      slotBytes[slot] *= factor;
    }
    keys.fade(factor);
    period = periodFor((long) recentRate);
  }

  private static int periodFor(long operationsPerSecond) {
    return (int) Math.clamp(operationsPerSecond / SAMPLES_PER_SECOND, 1, MAX_PERIOD);
  }

  /** The factor that converts a decaying weight to a rate. */
  @GuardedBy("this")
  private double perSecond() {
    double ageSeconds = Math.max(1, (fadedNanos - startedNanos) / NANOS_A_SECOND);
    return 1 / (MEMORY_SECONDS * (1 - Math.exp(-ageSeconds / MEMORY_SECONDS)));
  }

  /**
   * The present load.
   *
   * @param count the most slots and keys to return
   */
  @SuppressWarnings("GuardedBy") // the lambdas run at once, under the lock
  public synchronized Load load(int count) {
    double perSecond = perSecond();
    double operations = 0;
    double bytes = 0;
    List<SlotLoad> slots = new ArrayList<>();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      if (slotOperations[slot] > 0) {
        operations += slotOperations[slot] * perSecond;
        bytes += slotBytes[slot] * perSecond;
      }
    }
    IntStream.range(0, Slots.COUNT)
        .filter(slot -> slotOperations[slot] * perSecond >= 0.01)
        .boxed()
        .sorted(Comparator.comparingDouble((Integer slot) -> slotOperations[slot]).reversed())
        .limit(count)
        .forEach(slot ->
            slots.add(
                new SlotLoad(slot, slotOperations[slot] * perSecond, slotBytes[slot] * perSecond)));
    List<KeyLoad> hottest =
        keys.heaviest(count).stream()
            .map(each ->
                new KeyLoad(each.item(), each.weight() * perSecond, each.error() * perSecond))
            .toList();
    return new Load(operations, bytes, slots, hottest);
  }
}
