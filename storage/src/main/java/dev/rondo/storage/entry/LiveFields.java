package dev.rondo.storage.entry;

/**
 * The fields of a hash that have not expired. In a tree, only pages with expired ones are read.
 *
 * <p>When all fields of a hash expire, its version has the time of the last one. EXISTS, SCAN and
 * the sweeper see that the hash has ended without reading the contents, and no index of fields is
 * needed. The cost: each read has to skip expired fields. They are removed by the next write that
 * reads the hash's body; with keyspace notifications, every write does.
 */
public final class LiveFields {
  private static final int[] NONE = {};

  private final int size;
  private final int[] expired;

  public LiveFields(MapElements fields, long nowMillis) {
    this.expired =
        fields.fieldExpiries().firstMillis() < nowMillis ? fields.expiredFields(nowMillis) : NONE;
    this.size = fields.size() - expired.length;
  }

  public int size() {
    return size;
  }

  /** The index among all elements of the i-th live field. */
  public int place(int i) {
    int low = 0;
    int high = expired.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int liveBefore = expired[middle] - middle;
      if (liveBefore <= i) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return i + low;
  }
}
