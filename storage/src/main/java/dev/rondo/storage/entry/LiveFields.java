package dev.rondo.storage.entry;

/** The fields of a hash that have not expired. In a tree, only pages with expired ones are read. */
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
