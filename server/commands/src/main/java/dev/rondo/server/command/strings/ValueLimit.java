package dev.rondo.server.command.strings;

import dev.rondo.server.command.CommandException;
import java.util.function.LongSupplier;

/**
 * The maximum length of a value: {@code proto-max-bulk-len}, capped at the maximum array size.
 * Thread-safe.
 */
public final class ValueLimit {
  /** The largest array that every JVM supports. */
  private static final long MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;

  private final LongSupplier protoMaxBulkLen;

  /**
   * @param protoMaxBulkLen gives the present setting, in bytes; may change while the node runs
   */
  public ValueLimit(LongSupplier protoMaxBulkLen) {
    this.protoMaxBulkLen = protoMaxBulkLen;
  }

  /** The most bytes a value may have now. */
  public long maxBytes() {
    return Math.min(protoMaxBulkLen.getAsLong(), MAX_ARRAY_BYTES);
  }

  /**
   * Returns {@code offset + added}; both must be non-negative.
   *
   * @throws CommandException if the sum exceeds the limit
   */
  int lengthOf(long offset, int added) {
    if (offset > maxBytes() - added) {
      throw CommandException.refusal(
          "ERR string exceeds maximum allowed size (proto-max-bulk-len)");
    }
    return (int) (offset + added);
  }
}
