package dev.rondo.server.command.hyperloglog;

import dev.rondo.storage.key.Key;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The estimates of recently counted values. Redis keeps an estimate in the value itself, which
 * would make PFCOUNT a write here. Comparing two values is a hundred times faster than an estimate,
 * and needs no invalidation. Thread-safe.
 */
final class Estimates {
  /** With dense values, 3 MB. */
  private static final int PLACES = 256;

  private static final int MAX_VALUE_BYTES = 16 << 10;

  private final AtomicReferenceArray<@Nullable Known> known = new AtomicReferenceArray<>(PLACES);

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Known(byte[] value, long estimate) {}

  /**
   * @param value is kept, and must not be changed
   * @param estimator is called unless the key's last value was the same
   */
  long of(Key key, byte[] value, ToLongFunction<byte[]> estimator) {
    int place = Math.floorMod(key.hash(), PLACES);
    Known last = known.get(place);
    if (last != null && Arrays.equals(last.value(), value)) {
      return last.estimate();
    }
    long estimate = estimator.applyAsLong(value);
    if (value.length <= MAX_VALUE_BYTES) {
      known.set(place, new Known(value, estimate));
    }
    return estimate;
  }
}
