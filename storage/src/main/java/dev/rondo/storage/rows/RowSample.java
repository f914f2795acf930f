package dev.rondo.storage.rows;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.function.Consumer;

/**
 * Reads a bounded sample of a database, for statistics. A small database is read completely. Of a
 * larger one, short runs of rows are read that are spread evenly over the slots. Not for event
 * loops.
 */
public final class RowSample {
  /** The approximate number of rows in a sample. */
  public static final int ROWS = 1024;

  private static final int RUNS = 16;
  private static final int SLOTS_A_RUN = Slots.COUNT / RUNS;

  /** Longer strings are passed on without their contents. */
  private static final long MAX_LOADED_BYTES = 256 << 10;

  private RowSample() {}

  /**
   * Passes the sampled entries to a reader.
   *
   * @param size how many keys the database has
   */
  @SuppressWarnings("ThreadPriorityCheck") // only latency depends on it
  public static void read(RowOperations rows, int database, long size, Consumer<Entry> reader) {
    if (size <= ROWS) {
      readRun(rows, database, 0, Slots.COUNT, ROWS, reader);
      return;
    }
    for (int slot = 0; slot < Slots.COUNT; slot += SLOTS_A_RUN) {
      readRun(rows, database, slot, slot + SLOTS_A_RUN, ROWS / RUNS, reader);
      // all runs take about 10 ms, for which an event loop on the same core would wait
      Thread.yield();
    }
  }

  private static void readRun(
      RowOperations rows, int database, int slot, int endSlot, int count, Consumer<Entry> reader) {
    for (ScanChunk.Row row : rows.scan(database, ScanChunk.cursorAt(slot, 0), count).rows()) {
      Entry version = row.entry();
      if (row.key().slot() >= endSlot || version.isTombstone() || version.isUnreadable()) {
        continue;
      }
      if (version.type() == DataType.STRING
          && version.elements().weightBytes() > MAX_LOADED_BYTES) {
        reader.accept(version);
      } else {
        rows.peek(row.key(), reader);
      }
    }
  }
}
