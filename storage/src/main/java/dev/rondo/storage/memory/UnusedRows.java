package dev.rondo.storage.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.change.DatabaseMap;
import java.util.List;
import java.util.function.Consumer;

/**
 * Evicts the rows that would keep the contents of active ones out of memory: those of flushed
 * databases, and, while contents are being evicted, those that have been idle much longer than
 * these.
 *
 * <p>It walks the index, whose order is random, and goes on only while it finds such rows. So it
 * costs next to nothing when there are few. Thread-safe.
 */
final class UnusedRows {
  /** The places of the index that are visited while its latch is held once. */
  private static final int STEP_PLACES = 256;

  /** Some ten milliseconds. */
  private static final int MAX_PLACES = 128 << 10;

  /** A walk ends after so many places without an eviction. */
  private static final int MAX_FRUITLESS_PLACES = 512;

  /** A head takes about a tenth of the memory of its contents, so it may stay idle for longer. */
  private static final int IDLE_FACTOR = 16;

  private static final int MIN_IDLE_SECONDS = 60;

  /** The table is written early when walks have met so many unused rows that it lacks. */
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

  /** Memory is short, so contents that were last used at this second had to go. */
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

  /** Returns whether it has freed any memory. */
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
