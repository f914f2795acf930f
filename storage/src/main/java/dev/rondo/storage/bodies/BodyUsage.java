package dev.rondo.storage.bodies;

import dev.rondo.storage.entry.Body;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the live bodies of the body log, and those of each dictionary. The running counts of a
 * store are estimates: they start at zero, and miss rolled-back changes. A count of all heads
 * corrects them. Thread-safe.
 */
public final class BodyUsage {
  /** Reported sizes are multiples of this, so that they do not show the size of one value. */
  private static final long REPORTED_UNIT_BYTES = 64 << 10;

  private static final class OfDictionary {
    final LongAdder bodies = new LongAdder();
    final LongAccumulator end = new LongAccumulator(Math::max, 0);
  }

  private final LongAdder storedBytes = new LongAdder();
  private final LongAdder savedBytes = new LongAdder();
  private final Map<Integer, OfDictionary> dictionaries = new ConcurrentHashMap<>();

  /** A size in bytes as clients may see it. */
  public static long reported(long bytes) {
    return (Math.max(0, bytes) + REPORTED_UNIT_BYTES - 1)
        / REPORTED_UNIT_BYTES
        * REPORTED_UNIT_BYTES;
  }

  public void add(Body body) {
    count(body, 1);
  }

  public void remove(Body body) {
    count(body, -1);
  }

  private void count(Body body, long sign) {
    storedBytes.add(sign * body.recordBytes());
    if (body.isCompressed()) {
      savedBytes.add(sign * body.savedBytes());
      OfDictionary counts = of(body.dictionary());
      counts.bodies.add(sign);
      counts.end.accumulate(body.id() + body.recordBytes());
    }
  }

  private OfDictionary of(int dictionary) {
    return dictionaries.computeIfAbsent(dictionary, _ -> new OfDictionary());
  }

  /** Whether a body needs a dictionary. */
  public boolean uses(int dictionary) {
    OfDictionary counts = dictionaries.get(dictionary);
    return counts != null && counts.bodies.sum() > 0;
  }

  /** A position after all bodies of a dictionary. */
  public long endOf(int dictionary) {
    OfDictionary counts = dictionaries.get(dictionary);
    return counts == null ? 0 : counts.end.get();
  }

  /** How much longer all bodies would be without compression. */
  public long savedBytes() {
    return Math.max(0, savedBytes.sum());
  }

  /**
   * The plain size of all bodies over their stored size, from {@linkplain #reported rounded} sizes.
   */
  public double ratio() {
    long stored = storedBytes.sum();
    return stored <= 0 ? 1 : (double) reported(stored + savedBytes()) / reported(stored);
  }

  /** Adds the sizes of another count, times a factor, and its bodies of some dictionaries. */
  public void add(BodyUsage other, int factor, List<Integer> ids) {
    storedBytes.add(factor * other.storedBytes.sum());
    savedBytes.add(factor * other.savedBytes.sum());
    for (int id : ids) {
      of(id).bodies.add(factor * other.of(id).bodies.sum());
      of(id).end.accumulate(other.endOf(id));
    }
  }

  /** A dictionary was deleted. */
  public void forget(int dictionary) {
    dictionaries.remove(dictionary);
  }

  /** All rows were removed. */
  public void clear() {
    storedBytes.reset();
    savedBytes.reset();
    dictionaries.clear();
  }
}
