package dev.rondo.storage.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.change.DatabaseMap;
import java.util.List;
import java.util.function.Consumer;

/**
 * Evicts the rows that would keep the contents of active ones out of memory: rows of flushed
 * databases and, while contents are being evicted, rows that have been idle much longer than those
 * contents.
 *
 * <p>It walks the index, whose order is random, and goes on only while it finds such rows. So it
 * costs next to nothing when there are few. Thread-safe.
 */
final class UnusedRows {
  /** How many places of the index are visited each time its latch is taken. */
  private static final int STEP_PLACES = 256;

  /** The most places that one walk visits, which takes tens of milliseconds. */
  private static final int MAX_PLACES = 128 << 10;

  /** A walk ends after this number of places without an eviction. */
  private static final int MAX_FRUITLESS_PLACES = 512;

  /**
   * How many times longer than evicted contents a head may stay idle. It takes about a tenth of the
   * memory of its contents.
   */
  private static final int IDLE_FACTOR = 16;

  private static final int MIN_IDLE_SECONDS = 60;

  /** The table is written early when walks have met this number of unused rows that it lacks. */
  private static final int MANY_UNWRITTEN = 4096;

  private final RowTable rows;
  private final List<RowIndex> indexes;
  private final Watermark watermark;
  private final Consumer<Head> evictContents;

  // The contents that were evicted since the last walk, and the sum of their last uses.
  private final Object evictions = new Object();

  @GuardedBy("evictions")
  private long evicted;

  @GuardedBy("evictions")
  private long sumOfUses;

  @GuardedBy("this")
  private int part;

  @GuardedBy("this")
  private int place;

  @GuardedBy("this")
  private int openGeneration;

  @GuardedBy("this")
  private int unwritten;

  UnusedRows(RowTable rows, Watermark watermark, Consumer<Head> evictContents) {
    this.rows = rows;
    this.indexes = rows.indexes();
    this.watermark = watermark;
    this.evictContents = evictContents;
  }

  /**
   * Records that contents which were last used at the given second were evicted for lack of memory.
   */
  void contentsEvicted(int lastUse) {
    synchronized (evictions) {
      evicted++;
      sumOfUses += lastUse;
    }
  }

  /** The mean last use of the contents that were evicted since the last call; 0 for none. */
  private long takeMeanUse() {
    synchronized (evictions) {
      long mean = sumOfUses / Math.max(1, evicted);
      evicted = 0;
      sumOfUses = 0;
      return mean;
    }
  }

  /** See {@link MemoryLimiter#evictUnused}. */
  synchronized boolean evict(DatabaseMap databases, int generation, int nowSecond) {
    if (generation != openGeneration) {
      openGeneration = generation;
      unwritten = 0;
    }
    long lastUse = takeMeanUse();
    if (lastUse == 0 && databases.retention().flushed().isEmpty()) {
      return false;
    }
    long idleBefore =
        lastUse == 0
            ? 0
            : nowSecond - Math.max(MIN_IDLE_SECONDS, IDLE_FACTOR * (nowSecond - lastUse));
    for (int places = 0, fruitless = 0;
        places < MAX_PLACES && fruitless < MAX_FRUITLESS_PLACES;
        places += STEP_PLACES) {
      fruitless = step(databases, idleBefore) ? 0 : fruitless + STEP_PLACES;
    }
    return unwritten >= MANY_UNWRITTEN;
  }

  /** Visits the next places of the index, and returns whether any memory was freed. */
  @GuardedBy("this")
  private boolean step(DatabaseMap databases, long idleBefore) {
    RowIndex index = indexes.get(part);
    boolean hasFreed = false;
    index.lock();
    try {
      for (int end = Math.min(index.places(), place + STEP_PLACES); place < end; ) {
        if (index.isUsed(place) && frees(rows.head(index, place), index, databases, idleBefore)) {
          hasFreed = true; // another row may have taken this place
        } else {
          place++;
        }
      }
      if (place >= index.places()) {
        index.shrink();
        part = (part + 1) % indexes.size();
        place = 0;
      }
    } finally {
      index.unlock();
    }
    return hasFreed;
  }

  @GuardedBy("this")
  private boolean frees(Head head, RowIndex index, DatabaseMap databases, long idleBefore) {
    boolean isFlushed = databases.isDropped(head.database());
    if (!isFlushed && head.lastUse() >= idleBefore) {
      return false;
    }
    if (!watermark.has(head.generation())) {
      long before = head.contents();
      evictContents.accept(head);
      // a generation that has ended is being written already
      unwritten += head.generation() == openGeneration ? 1 : 0;
      return head.contents() != before;
    }
    if (isFlushed) {
      rows.setEvicted(head.database(), true); // new keys still need no look-up in the table
    } else {
      index.isComplete &= head.is(Head.REMOVED);
    }
    rows.remove(head, index, place);
    return true;
  }
}
