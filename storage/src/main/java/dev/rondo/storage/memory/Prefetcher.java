package dev.rondo.storage.memory;

/**
 * Brings rows into the CPU cache before they are used.
 *
 * <p>A look-up mostly waits for memory: for the index, then for the head, then for the body. The
 * CPU can wait for many addresses at once, if no address depends on another. So each step is made
 * for several rows before the next one.
 *
 * <p>No latch is held. What is read here may be stale, and only chooses further addresses.
 */
final class Prefetcher {

  private final RowTable rows;

  /**
   * Consumes the prefetching reads, which the compiler would remove if their result were unused.
   */
  @SuppressWarnings("UnusedVariable")
  private int checksum;

  Prefetcher(RowTable rows) {
    this.rows = rows;
  }

  /** Prefetches the rows with some row hashes. */
  void prefetch(int[] rowHashes, boolean withBodies) {
    int sum = 0;
    for (int rowHash : rowHashes) {
      sum += rows.indexOf(rowHash).touch(rowHash);
    }
    long[] cells = new long[rowHashes.length];
    for (int i = 0; i < rowHashes.length; i++) {
      cells[i] = rows.indexOf(rowHashes[i]).guessAddress(rowHashes[i]);
    }
    sum += rows.heads.touch(cells);
    if (withBodies) {
      sum += touchBodies(cells, rows.contents.cached) + touchBodies(cells, rows.contents.expanded);
    }
    if (sum == Integer.MIN_VALUE) {
      checksum = sum;
    }
  }

  /** Reads those bodies of some heads that are in a pool. */
  private int touchBodies(long[] heads, Cells pool) {
    if (pool.weightBytes() == 0) {
      return 0;
    }
    long[] cells = new long[heads.length];
    long any = Cells.NONE;
    for (int i = 0; i < cells.length; i++) {
      cells[i] = rows.contents.addressIn(pool, Head.guessContents(rows.heads, heads[i]));
      any |= cells[i];
    }
    return any == Cells.NONE ? 0 : pool.touch(cells);
  }
}
