package dev.rondo.storage.memory;

import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.StoredRow;

/**
 * What is known of the table's row that a changed row replaces: enough to delete what it leaves
 * behind, without reading it.
 *
 * @param flags what the table's row has, such as a body
 * @param indexMillis that row's time in the expiry index, or {@link StoredRow#NOT_INDEXED}
 */
public record ReplacedRow(int flags, long indexMillis) {
  private static final int EXISTS = 1;
  private static final int HAS_BODY = 1 << 1;
  private static final int HAS_PARTS = 1 << 2;
  private static final int IS_UNKNOWN = 1 << 3;

  /** The row was not looked up; that must be done before it is replaced. */
  static final ReplacedRow UNKNOWN = new ReplacedRow(IS_UNKNOWN, StoredRow.NOT_INDEXED);

  /** Describes a row, of which the version is enough. */
  public static ReplacedRow of(StoredRow row) {
    Body body = row.body();
    int flags = row.isAbsent() ? 0 : EXISTS;
    if (row.isUnreadable()) {
      flags |= HAS_BODY | HAS_PARTS;
    } else if (body != null && !body.isLogged()) {
      flags |= HAS_BODY | (body.isLarge() ? HAS_PARTS : 0);
    }
    return new ReplacedRow(flags, row.indexedExpiryMillis());
  }

  public boolean isUnknown() {
    return (flags & IS_UNKNOWN) != 0;
  }

  public boolean exists() {
    return (flags & EXISTS) != 0;
  }

  /** Whether the replaced row has a body in the table. */
  public boolean hasBody() {
    return (flags & HAS_BODY) != 0;
  }

  /** Whether the replaced row's body is a large one, which is stored in parts. */
  public boolean hasParts() {
    return (flags & HAS_PARTS) != 0;
  }
}
