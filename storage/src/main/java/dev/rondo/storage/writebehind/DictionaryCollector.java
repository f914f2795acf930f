package dev.rondo.storage.writebehind;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bodies.BodyUsage;
import dev.rondo.storage.compression.Dictionaries;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.entry.Body;
import java.util.List;

/**
 * Deletes the retired dictionaries that no head refers to. It counts heads in each census of the
 * {@link BodyCollector}, and asks for a census when the running counts say that a dictionary has
 * lost its last row. Not thread-safe.
 */
final class DictionaryCollector {
  /** Rows for each tick of pause, which keeps a census of all heads to a few percent. */
  private static final long ROWS_PER_TICK = 20_000;

  private static final long MIN_PAUSE_TICKS = 2;

  /** Ten minutes. */
  private static final long MAX_PAUSE_TICKS = 1200;

  /** Six hours; after a failed commit, the running counts may never reach zero. */
  private static final long RECOUNT_TICKS = 43_200;

  private final Dictionaries dictionaries;
  private final BodyUsage usage;
  private final RowCounts counts;
  private boolean hasCounted;
  private long ticks;

  DictionaryCollector(BodyLog bodies, RowCounts counts) {
    this.dictionaries = bodies.dictionaries();
    this.usage = bodies.usage();
    this.counts = counts;
    this.hasCounted = bodies.diskBytes() == 0;
  }

  /** Counts a tick, and returns whether a census is needed. */
  boolean isDue() {
    if (dictionaries.count() == 0) {
      return false;
    }
    ticks++;
    boolean isWanted =
        !hasCounted
            || dictionaries.retired().stream()
                .anyMatch(id -> !usage.uses(id) || ticks >= RECOUNT_TICKS);
    return isWanted && ticks >= pauseTicks();
  }

  private long pauseTicks() {
    long rows = counts.all().stream().mapToLong(RowCounts.Of::rows).sum();
    return Math.min(MAX_PAUSE_TICKS, MIN_PAUSE_TICKS + rows / ROWS_PER_TICK);
  }

  /** Begins a count. The table must then receive all changed rows before its heads are read. */
  Census begin() {
    ticks = 0;
    return new Census();
  }

  /**
   * A count of all heads. A write holds its key's lock from choosing a dictionary until its head is
   * in memory. So the table has all heads of the dictionaries that were retired when this began.
   */
  final class Census {
    private final List<Integer> retired = dictionaries.retired();
    private final BodyUsage estimated = new BodyUsage();
    private final BodyUsage counted = new BodyUsage();

    /** The table receives the rows as they are at this moment. */
    void cut() {
      estimated.add(usage, 1, retired);
    }

    void add(Body body) {
      counted.add(body);
    }

    /** All heads were added. */
    void complete() {
      hasCounted = true;
      usage.add(estimated, -1, retired);
      usage.add(counted, 1, retired);
      for (int id : retired) {
        if (!counted.uses(id)) {
          dictionaries.delete(id);
          usage.forget(id);
        }
      }
    }
  }
}
