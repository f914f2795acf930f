package dev.rondo.storage.table;

import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.counts.RowCounts;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Rewrites the {@link MetaRows} of earlier releases, before a store reads them. Each step is one
 * write and is idempotent, so a crash only repeats it. Release 0.4.0 can read the result.
 */
public final class TableMigration {
  private static final int FORMAT_WITHOUT_SIZES = 1;
  private static final byte[] RETAINED = "retained".getBytes(StandardCharsets.US_ASCII);

  private TableMigration() {}

  /** Migrates a table that has the given format. */
  public static void run(Table table, int format) {
    if (format == FORMAT_WITHOUT_SIZES) {
      estimateSizes(table);
    }
    joinMapsOfDatabases(table);
  }

  /** Gives each database the size that corresponds to its share of the rows. */
  private static void estimateSizes(Table table) {
    RowCounts counts = new RowCounts();
    MetaRows.readCounts(table, counts);
    long all = counts.all().stream().mapToLong(RowCounts.Of::rows).sum();
    long bytes = table.rawBytes(Family.ROWS) + table.rawBytes(Family.PAGES);
    table.write(batch -> {
      for (RowCounts.Of each : counts.all()) {
        if (each.rows() > 0) {
          long share = (long) ((double) bytes * each.rows() / all);
          RowCounts.Of sized =
              new RowCounts.Of(each.id(), each.rows(), each.live(), each.expiring(), share);
          batch.put(Family.META, MetaRows.countKey(each.id()), sized.encode());
        }
      }
    });
  }

  /**
   * Releases 0.2.0 to 0.4.0 kept a second map with the retained databases. It is outdated if a
   * release that does not know it has changed the first one.
   */
  private static void joinMapsOfDatabases(Table table) {
    byte[] retained = table.get(Family.META, RETAINED);
    if (retained == null) {
      return;
    }
    DatabaseMap map = DatabaseMap.decode(retained);
    boolean isCurrent =
        Arrays.equals(map.encodeWithoutRetention(), table.get(Family.META, MetaRows.DATABASES));
    table.write(batch -> {
      if (isCurrent) {
        MetaRows.putDatabases(map, batch);
      }
      batch.delete(Family.META, RETAINED);
    });
  }
}
