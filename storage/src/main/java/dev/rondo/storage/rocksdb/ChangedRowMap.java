package dev.rondo.storage.rocksdb;

import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.RowKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The changed rows of one generation, by key and by slot. Each row is itself the link of two lists:
 * that of its hash bucket and that of its slot. A look-up mostly waits for memory, so each object
 * less on its way counts. {@link TableLimits} bounds the number of rows, so the map never grows.
 *
 * <p>Read without a lock.
 */
final class ChangedRowMap {
  /** A multiple of the number of stripes: all keys of a bucket have the same lock. */
  private static final int BUCKETS = 256 * StripedLocks.STRIPES;

  private final AtomicReferenceArray<@Nullable ChangedRow> buckets =
      new AtomicReferenceArray<>(BUCKETS);
  private final AtomicReferenceArray<@Nullable ChangedRow> slots =
      new AtomicReferenceArray<>(Slots.COUNT);

  /** The order of a slot with more rows is kept, because a scan asks for it with each page. */
  private static final int MAX_SORTED_AGAIN = 64;

  private static final Comparator<ChangedRow> ORDER =
      Comparator.comparing(ChangedRow::key, RowKey.ORDER_IN_SLOT);

  /** The sorted rows of a slot from one row on, which was then the first of its list. */
  private record Sorted(@Nullable ChangedRow first, List<ChangedRow> rows) {
    static final Sorted NONE = new Sorted(null, List.of());
  }

  /** By slot; replaced after a removal, so that a sorting that overlaps it is not kept. */
  private volatile Map<Integer, Sorted> sorted = new ConcurrentHashMap<>();

  private static int bucketOf(Key key) {
    return key.hash() & (BUCKETS - 1);
  }

  @Nullable ChangedRow get(Key key) {
    ChangedRow row = buckets.get(bucketOf(key));
    while (row != null && !row.isOf(key)) {
      row = row.nextInBucket;
    }
    return row;
  }

  /** Adds a row whose key is not here; called under the key's lock. */
  void add(ChangedRow row) {
    int slot = row.key().slot();
    do {
      row.nextInSlot = slots.get(slot);
    } while (!slots.compareAndSet(slot, row.nextInSlot, row));
    int bucket = bucketOf(row.key());
    row.nextInBucket = buckets.get(bucket);
    buckets.set(bucket, row);
  }

  /** Removes a row that is here; called with everything locked. Quick for the latest rows. */
  void remove(ChangedRow row) {
    int bucket = bucketOf(row.key());
    if (!buckets.compareAndSet(bucket, row, row.nextInBucket)) {
      predecessor(row, buckets.get(bucket), each -> each.nextInBucket).nextInBucket =
          row.nextInBucket;
    }
    int slot = row.key().slot();
    if (!slots.compareAndSet(slot, row, row.nextInSlot)) {
      predecessor(row, slots.get(slot), each -> each.nextInSlot).nextInSlot = row.nextInSlot;
    }
    sorted = new ConcurrentHashMap<>();
  }

  private static ChangedRow predecessor(
      ChangedRow row, @Nullable ChangedRow first, Function<ChangedRow, @Nullable ChangedRow> next) {
    ChangedRow before = Objects.requireNonNull(first);
    while (!row.equals(next.apply(before))) {
      before = Objects.requireNonNull(next.apply(before));
    }
    return before;
  }

  /** A new list with the rows of a slot, in no order. */
  List<ChangedRow> inSlot(int slot) {
    List<ChangedRow> rows = new ArrayList<>();
    for (ChangedRow row = slots.get(slot); row != null; row = row.nextInSlot) {
      rows.add(row);
    }
    return rows;
  }

  /** The rows of a slot in the order of the table; must not be changed. */
  List<ChangedRow> ordered(int slot) {
    if (slots.get(slot) == null) {
      return List.of();
    }
    Map<Integer, Sorted> kept = sorted;
    Sorted known = kept.getOrDefault(slot, Sorted.NONE);
    ChangedRow first = slots.get(slot);
    List<ChangedRow> rows = new ArrayList<>();
    ChangedRow row = first;
    for (; row != null && row != known.first(); row = row.nextInSlot) {
      rows.add(row);
    }
    if (row != null) {
      if (rows.isEmpty()) {
        return known.rows();
      }
      rows.addAll(known.rows());
    }
    rows.sort(ORDER);
    if (rows.size() > MAX_SORTED_AGAIN) {
      kept.put(slot, new Sorted(first, rows));
    }
    return rows;
  }
}
