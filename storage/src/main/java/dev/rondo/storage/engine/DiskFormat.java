package dev.rondo.storage.engine;

import dev.rondo.storage.table.MetaRows;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.TableMigration;

/**
 * The on-disk format that a store may write. It is that of the previous release until {@link
 * #upgrade}, so that a rolling upgrade can be rolled back. The table has the number as well,
 * because a checkpoint has no {@link FormatFile}. Thread-safe.
 */
final class DiskFormat {
  private final Table table;
  private final FormatFile file;

  private volatile int number;

  /** Refuses a newer format, and migrates an older one to that of the previous release. */
  DiskFormat(Table table, FormatFile file) {
    this.table = table;
    this.file = file;
    int found = MetaRows.readFormat(table);
    TableMigration.run(table, found);
    raiseTo(Math.max(found, MetaRows.PREVIOUS_FORMAT));
  }

  void upgrade() {
    if (number != MetaRows.FORMAT) {
      raiseTo(MetaRows.FORMAT);
    }
  }

  private synchronized void raiseTo(int format) {
    int raised = file.raiseTo(format);
    MetaRows.putFormat(table, raised);
    number = raised;
  }
}
