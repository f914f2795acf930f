package dev.rondo.storage.memory;

import dev.rondo.storage.key.Key;
import java.time.InstantSource;

/** How long ago the rows in memory were used. Thread-safe. */
public final class IdleTimes {
  /** How many places of the index are read each time its latch is taken. */
  private static final int STEP_PLACES = 256;

  private final Generations generations;
  private final InstantSource clock;

  /**
   * The time that uses record, in seconds since 1970. Reading the clock for each costs too much.
   */
  private volatile int second;

  IdleTimes(Generations generations, InstantSource clock) {
    this.generations = generations;
    this.clock = clock;
    var _ = nowSecond();
  }

  /** The last reading of the clock, in seconds since 1970. */
  int second() {
    return second;
  }

  /** Reads the clock, also for the uses that follow. */
  int nowSecond() {
    int now = (int) Math.max(1, clock.millis() / 1000);
    second = now;
    return now;
  }

  /** How many milliseconds ago a row was used, to about a second; -1 when it is not here. */
  public long idleMillis(Key physical) {
    Integer lastUse = generations.current().rows.with(physical, Head::lastUse);
    return lastUse == null ? -1 : Math.max(0, nowSecond() - lastUse) * 1000L;
  }

  public void setIdleMillis(Key physical, long idleMillis) {
    var _ =
        generations
            .current()
            .rows
            .with(
                physical,
                head -> {
                  head.lastUse((int) Math.max(0, nowSecond() - idleMillis / 1000));
                  return true;
                });
  }

  /** Receives a row's position in the table, and its idle time. */
  public interface Reader {
    void read(long position, int idleSeconds);
  }

  /** Passes on the rows whose contents are in memory. Rows that move may be missed or repeated. */
  public void forEachCached(Reader reader) {
    RowTable rows = generations.current().rows;
    int now = nowSecond();
    long[] positions = new long[STEP_PLACES];
    int[] uses = new int[STEP_PLACES];
    for (RowIndex index : rows.indexes()) {
      for (int from = 0, places = 1; from < places; from += STEP_PLACES) {
        int found = 0;
        index.lock();
        try {
          places = index.places();
          for (int place = from; place < Math.min(places, from + STEP_PLACES); place++) {
            if (index.isUsed(place)) {
              Head head = rows.head(index, place);
              if (!head.is(Head.SUPERSEDED)
                  && (head.is(Head.WHOLE) || head.contents() != Contents.NONE)) {
                positions[found] = head.position();
                uses[found++] = head.lastUse();
              }
            }
          }
        } finally {
          index.unlock();
        }
        for (int i = 0; i < found; i++) {
          reader.read(positions[i], Math.max(0, now - uses[i]));
        }
      }
    }
  }
}
