package dev.rondo.storage.rows;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import org.jspecify.annotations.Nullable;

/**
 * The result of an operation, which may be null, so that it can be distinguished from no result.
 */
public record Result<T extends @Nullable Object>(T value) {
  /** The entry of a row, null when there is no row. */
  @SuppressWarnings("NullAway") // the type argument allows null, which the checker does not see
  static Result<@Nullable Entry> entry(StoredRow row) {
    return new Result<>(row.entryOrNull());
  }
}
