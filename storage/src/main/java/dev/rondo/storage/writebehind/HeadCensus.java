package dev.rondo.storage.writebehind;

import dev.rondo.storage.background.JobSteps;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.RowWalk;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.UnreadableRows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** Reads all heads as they were at one moment. That takes long on a large node. Thread-safe. */
public final class HeadCensus {
  private final TableWriter writer;
  private final Table table;
  private final UnreadableRows unreadable;
  private volatile boolean isCancelled;

  public HeadCensus(TableWriter writer, Table table, UnreadableRows unreadable) {
    this.writer = writer;
    this.table = table;
    this.unreadable = unreadable;
  }

  /**
   * Passes each logged body to a reader, with the walk at its row.
   *
   * @param atCut runs at the moment whose heads are read; it must not wait
   * @return whether the reader has got all bodies
   */
  boolean read(JobSteps steps, Runnable atCut, BiConsumer<RowWalk, Body> reader) {
    List<Table.Cursor> cursor = new ArrayList<>(1);
    writer.writeThen(
        endGeneration -> {
          atCut.run();
          endGeneration.run();
        },
        () -> cursor.add(table.cursor(Family.ROWS, null, true)));
    try (Table.Cursor heads = cursor.getFirst()) {
      RowWalk rows = new RowWalk(heads, unreadable);
      for (boolean more = rows.seek(new byte[0]); more && !isCancelled; more = rows.next()) {
        Body body = rows.body();
        if (body != null && body.isLogged()) {
          reader.accept(rows, body);
        }
        steps.pause();
      }
    }
    return knowsAllHeads() && !isCancelled;
  }

  /** Whether no file of the table is known to be damaged. */
  boolean knowsAllHeads() {
    return unreadable.isWhole(0, Slots.COUNT - 1);
  }

  /** Ends each census early, now and in future. */
  void cancel() {
    isCancelled = true;
  }
}
