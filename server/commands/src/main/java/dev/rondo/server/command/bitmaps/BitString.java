package dev.rondo.server.command.bitmaps;

import dev.rondo.server.command.bitmaps.BitOps.Unit;
import dev.rondo.server.command.strings.Strings;
import dev.rondo.server.redis.syntax.Ranges;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import org.jspecify.annotations.Nullable;

/** The bits of a stored string, of which only the needed range is read, one block at a time. */
final class BitString {
  private static final int BLOCK_BYTES = 1 << 20;

  private final Entry entry;
  private final long bytes;

  private BitString(Entry entry, long bytes) {
    this.entry = entry;
    this.bytes = bytes;
  }

  /**
   * The bits of an entry; null for none.
   *
   * @throws dev.rondo.server.command.CommandException WRONGTYPE when it is not a string
   */
  static @Nullable BitString of(@Nullable Entry entry) {
    return entry == null ? null : new BitString(entry, Strings.lengthOf(entry));
  }

  private long length(Unit unit) {
    return unit == Unit.BYTE ? bytes : bytes << 3;
  }

  /** How many bits are set between two indexes, as {@link Ranges#clamp} reads them. */
  long count(long start, long end, Unit unit) {
    long[] count = {0};
    var _ =
        forEachBlock(
            Ranges.clamp(start, end, length(unit)),
            unit,
            (block, from, to) -> {
              count[0] += BitOps.count(block, from, to);
              return -1;
            });
    return count[0];
  }

  /**
   * BITPOS without an end: the offset of the first bit equal to {@code bit}, starting at the byte
   * {@code start}, or -1. The string is treated as padded with zeros, unless {@code start} is past
   * its end.
   */
  long position(int bit, long start) {
    if (Ranges.clampEach(start, -1, bytes).isEmpty()) {
      return -1;
    }
    long found = position(bit, start, -1, Unit.BYTE);
    return found < 0 && bit == 0 ? bytes << 3 : found;
  }

  /** BITPOS with an end: the offset of the first bit equal to {@code bit} in the range, or -1. */
  long position(int bit, long start, long end, Unit unit) {
    return forEachBlock(
        Ranges.clampEach(start, end, length(unit)),
        unit,
        (block, from, to) -> BitOps.find(block, bit, from, to));
  }

  /** Scans a range of bits in a block, without its end. */
  private interface Search {
    /** Returns an index in the block at which the search ends, or -1. */
    long in(byte[] block, long from, long to);
  }

  private long forEachBlock(Ranges.Span span, Unit unit, Search search) {
    int shift = unit == Unit.BYTE ? 3 : 0;
    long from = span.from() << shift;
    long to = span.toExclusive() << shift;
    if (from < to && entry.shownElements() instanceof SingleElement whole) {
      long base = (long) whole.offset() << 3;
      long found = search.in(whole.array(), base + from, base + to);
      return found < 0 ? -1 : found - base;
    }
    while (from < to) {
      long firstByte = from >> 3;
      long endByte = Math.min((to + 7) >> 3, firstByte + BLOCK_BYTES);
      long base = firstByte << 3;
      long end = Math.min(to, endByte << 3);
      long found = search.in(Strings.range(entry, firstByte, endByte), from - base, end - base);
      if (found >= 0) {
        return base + found;
      }
      from = end;
    }
    return -1;
  }
}
