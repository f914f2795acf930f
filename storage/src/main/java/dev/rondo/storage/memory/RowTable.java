package dev.rondo.storage.memory;

import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.compression.Decompressor;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.SeededHash;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The rows in memory, by physical key: finds them, and hands out copies. No reader sees a cell
 * outside its latch, so cells may change, move and be used again at any other time.
 *
 * <p>A <i>row hash</i> is a hash of its key with a secret seed, because clients choose the keys.
 * Lists of rows have row hashes, which stay valid when a row moves.
 */
final class RowTable {
  /** The bits of a row hash; it is never negative. */
  static final int ROW_HASH_BITS = 31;

  private static final int MAX_PARTS = 1024;

  /**
   * Sets the number of index parts. Few parts stay in the CPU cache, but small ones grow quickly.
   */
  private static final int KEPT_BYTES_PER_PART = 2 << 20;

  private static final int MIN_PARTS = 128;

  /** Room for what the first touch adds to a head, so that it need not move then. */
  private static final int SPARE_BYTES = 8;

  /** Spreads the hashes of one key in several databases. */
  private static final int GOLDEN_RATIO = 0x9E3779B9;

  final Cells heads;
  final Contents contents;
  final Prefetcher prefetcher = new Prefetcher(this);

  private final SeededHash hash;
  private final RowIndex[] parts;
  private final int partShift;

  /**
   * 1 for each flushed physical database whose rows were evicted although the index is complete.
   */
  private final AtomicIntegerArray evicted = new AtomicIntegerArray(DatabaseMap.IDS);

  /** Work on a row, under its latch; it must not look up rows. */
  interface Visitor {
    /** Returns false if the row is to be removed. */
    boolean keeps(Head head, RowIndex index, int place);
  }

  /**
   * @param isComplete whether the table on the disk has no rows
   */
  RowTable(Budget budget, Decompressor decompressor, long seed, boolean isComplete) {
    this.hash = new SeededHash(seed);
    this.heads = new Cells(budget, false);
    this.contents = new Contents(budget, decompressor);
    long count = Long.highestOneBit(budget.maxKeptBytes() / KEPT_BYTES_PER_PART);
    this.parts = new RowIndex[Math.clamp(count, MIN_PARTS, MAX_PARTS)];
    this.partShift = ROW_HASH_BITS - Integer.numberOfTrailingZeros(parts.length);
    Arrays.setAll(parts, _ -> new RowIndex(budget, isComplete));
  }

  int rowHashOf(Key key) {
    return rowHashOf(key.database(), key);
  }

  /** The hash of a key in another database than its own. */
  int rowHashOf(int database, Key key) {
    return (hash.of(key) ^ (database * GOLDEN_RATIO)) >>> (Integer.SIZE - ROW_HASH_BITS);
  }

  /** The part of the index with a row hash, which is the latch of these rows. */
  RowIndex indexOf(int rowHash) {
    return parts[rowHash >>> partShift];
  }

  List<RowIndex> indexes() {
    return List.of(parts);
  }

  Head head(RowIndex index, int place) {
    return new Head(heads, index.address(place));
  }

  /** The place of a key's present state, or {@link RowIndex#NOWHERE}; under the latch. */
  int placeOf(RowIndex index, int rowHash, Key key) {
    for (int place = index.first(rowHash);
        place != RowIndex.NOWHERE;
        place = index.next(place, rowHash)) {
      Head head = head(index, place);
      if (head.isOf(key) && !head.is(Head.SUPERSEDED)) {
        return place;
      }
    }
    return RowIndex.NOWHERE;
  }

  /** The head of a key's present state, or null. Unlike {@link #head}, this always allocates. */
  @Nullable Head find(RowIndex index, int rowHash, Key key) {
    int place = placeOf(index, rowHash, key);
    return place == RowIndex.NOWHERE ? null : head(index, place);
  }

  /**
   * A copy of a row; null if the table on the disk has to be asked.
   *
   * @param needsElements whether the contents are wanted; they are missing if they are not here
   * @param borrows see {@link Contents#load}
   * @param useSecond when the contents count as used, in seconds since 1970; 0 if they do not
   */
  @Nullable StoredRow get(Key key, boolean needsElements, boolean borrows, int useSecond) {
    int rowHash = rowHashOf(key);
    RowIndex index = indexOf(rowHash);
    index.lock();
    try {
      int place = placeOf(index, rowHash, key);
      if (place == RowIndex.NOWHERE) {
        return index.isComplete && evicted.get(key.database()) == 0 ? StoredRow.ABSENT : null;
      }
      Head head = head(index, place);
      head.use(useSecond != 0);
      if (useSecond != 0) {
        head.lastUse(useSecond);
      }
      return contents.load(head, needsElements, borrows, useSecond != 0, rowHash);
    } finally {
      index.unlock();
    }
  }

  /**
   * Keeps a row that was read from the table, and has not changed since.
   *
   * @param body see {@link Contents#cache}
   */
  void cache(Key key, StoredRow row, byte @Nullable [] body, int useSecond) {
    int rowHash = rowHashOf(key);
    RowIndex index = indexOf(rowHash);
    Entry entry = row.entry();
    index.lock();
    try {
      Head head = find(index, rowHash, key);
      if (head == null) {
        boolean isWhole =
            row.body() == null
                && entry.isLoaded()
                && entry.elements().collection() == 0
                && Body.isShort(entry);
        Head.Value value = Head.Value.of(row, isWhole);
        ReplacedRow itself = ReplacedRow.of(row);
        head = allocate(rowHash, key, value.headBytes(key, itself), null);
        head.write(value, itself, 0, Contents.NONE, 0);
        head.lastUse(useSecond);
        index.add(rowHash, head.address);
      }
      if (entry.isLoaded() && !head.is(Head.WHOLE) && head.contents() == Contents.NONE) {
        head.contents(contents.cache(row, body, rowHash));
        head.use(true);
        head.lastUse(Math.max(head.lastUse(), useSecond));
      }
    } finally {
      index.unlock();
    }
  }

  /** A new head that is not in the index yet; see {@link Head#begin}. */
  Head allocate(int rowHash, Key key, int headBytes, @Nullable Head earlier) {
    Head head = new Head(heads, heads.allocate(headBytes + SPARE_BYTES, rowHash));
    head.begin(key, earlier);
    return head;
  }

  /** Visits all rows with a row hash, superseded ones included. */
  void visit(int rowHash, Visitor visitor) {
    RowIndex index = indexOf(rowHash);
    index.lock();
    try {
      int place = index.first(rowHash);
      while (place != RowIndex.NOWHERE) {
        Head head = head(index, place);
        if (visitor.keeps(head, index, place)) {
          place = index.next(place, rowHash);
        } else {
          remove(head, index, place);
          place = index.from(place, rowHash);
        }
      }
      index.shrink();
    } finally {
      index.unlock();
    }
  }

  /** Frees a row, under its latch. A later row may take its place. */
  void remove(Head head, RowIndex index, int place) {
    contents.free(head.contents());
    heads.free(head.address);
    index.remove(place);
  }

  /** Notes whether the table may have rows of a flushed physical database that are not here. */
  void setEvicted(int database, boolean isEvicted) {
    evicted.set(database, isEvicted ? 1 : 0);
  }

  /** Applies a function to a key's present state under its latch; null if it is not here. */
  <T> @Nullable T with(Key key, Function<Head, T> work) {
    int rowHash = rowHashOf(key);
    RowIndex index = indexOf(rowHash);
    index.lock();
    try {
      Head head = find(index, rowHash, key);
      return head == null ? null : work.apply(head);
    } finally {
      index.unlock();
    }
  }

  /** Gives all memory back. A later look-up finds nothing, and nothing may be added. */
  void close() {
    for (RowIndex index : parts) {
      index.lock();
      try {
        index.clear();
      } finally {
        index.unlock();
      }
    }
    heads.close();
    contents.close();
  }
}
