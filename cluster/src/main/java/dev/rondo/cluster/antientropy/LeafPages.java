package dev.rondo.cluster.antientropy;

import dev.rondo.cluster.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.Store;
import java.util.List;

/** Reads this node's rows of a leaf, page by page. */
final class LeafPages {
  /** The approximate number of rows that are read, sent and compared at a time. */
  static final int PAGE_ROWS = 512;

  /** The same for the first page. Most leaves are short, and a scan does not end with its leaf. */
  private static final int FIRST_PAGE_ROWS = 32;

  private final Store store;

  LeafPages(Store store) {
    this.store = store;
  }

  /**
   * Reads a page.
   *
   * @param cursor {@link ScanPage#END} for the beginning
   * @param done receives rows of the leaf alone, and where to continue, END at its end
   */
  void page(int slot, int leaf, long cursor, Completion<ScanPage> done) {
    long from = cursor == ScanPage.END ? SlotLeaves.cursorOf(slot, leaf) : cursor;
    int rows = cursor == ScanPage.END ? FIRST_PAGE_ROWS : PAGE_ROWS;
    store.scanSlots(
        slot, slot, from, rows, Completions.map(done, page -> ofLeaf(page, slot, leaf)));
  }

  /**
   * Up to which event a key that is on no page was certainly purged; 0 for none, while unreadable
   * rows are skipped. To be called after the page was read.
   */
  long completeUpTo(int slot) {
    return store.isWhole(slot, slot) ? store.settledUpTo(slot) : 0;
  }

  private static ScanPage ofLeaf(ScanPage page, int slot, int leaf) {
    List<ScanPage.Row> rows =
        page.rows().stream().filter(row -> SlotLeaves.leafOf(row.key()) == leaf).toList();
    boolean ended =
        rows.size() < page.rows().size()
            || (leaf + 1 < SlotLeaves.COUNT
                && page.nextCursor() >= SlotLeaves.cursorOf(slot, leaf + 1));
    return new ScanPage(ended ? ScanPage.END : page.nextCursor(), rows);
  }
}
