package dev.rondo.server.command.streams;

import dev.rondo.storage.stream.StreamId;

/**
 * How a stream is trimmed: MAXLEN or MINID of XADD and XTRIM.
 *
 * @param maxLength the maximum number of entries to keep; if negative, {@code minId} applies
 * @param minId the lowest id that may stay
 * @param approximate whether only whole blocks are removed, as in Redis, so more entries may stay
 * @param limit how many entries may be removed at most, if approximate; 0 for any number
 * @param references what happens to entries that groups refer to
 */
record Trim(
    long maxLength, StreamId minId, boolean approximate, long limit, References references) {
  /** Redis's default maximum number of entries per block. */
  private static final int BLOCK_ENTRIES = 100;

  /** The maximum number of entries removed without LIMIT, as in Redis. */
  static final long DEFAULT_LIMIT = 100L * BLOCK_ENTRIES;

  /** No trimming. */
  static final Trim NOTHING = new Trim(Long.MAX_VALUE, StreamId.MIN, false, 0, References.KEEPREF);

  /** Returns the id of the entry at a position. */
  @FunctionalInterface
  interface Ids {
    StreamId get(int place);
  }

  /**
   * How many of the lowest entries may be removed.
   *
   * @param length how many there are
   * @param ids those of the entries, ascending
   */
  int end(int length, Ids ids) {
    if (approximate && references == References.KEEPREF) {
      return blocks(length, ids);
    }
    // with ACKED a later entry goes in place of one that must stay
    int end = maxLength >= 0 && references == References.ACKED ? length : exact(length, ids);
    return approximate && limit > 0 && limit < length
        ? Math.min(end, (int) (limit - limit % BLOCK_ENTRIES))
        : end;
  }

  /** Whether a stream that had this length is still too long. */
  boolean wantsMore(int length, int removed) {
    return length - removed > maxLength;
  }

  private int exact(int length, Ids ids) {
    if (maxLength >= 0) {
      return (int) Math.max(0, length - maxLength);
    }
    int from = 0;
    int to = length;
    while (from < to) {
      int middle = (from + to) >>> 1;
      if (ids.get(middle).isBefore(minId)) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return from;
  }

  /** Counts only whole blocks, laid out as if entries had only ever been appended. */
  private int blocks(int length, Ids ids) {
    int removed = 0;
    while (removed < length) {
      int next = Math.min(length, removed + BLOCK_ENTRIES);
      boolean fits =
          maxLength >= 0 ? length - next >= maxLength : ids.get(next - 1).isBefore(minId);
      if (!fits || (limit > 0 && next > limit)) {
        break;
      }
      removed = next;
    }
    return removed;
  }
}
