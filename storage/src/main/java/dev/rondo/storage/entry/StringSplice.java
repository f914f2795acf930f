package dev.rondo.storage.entry;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A small change of a long string, such as APPEND or SETBIT makes: the bytes between an unchanged
 * beginning and an unchanged end. Pure.
 *
 * @param base the version that was changed
 * @param keptFirst how many bytes of its beginning stay
 * @param keptLast how many bytes of its end stay
 * @param middle the new entry, with only the bytes between those
 */
public record StringSplice(Entry base, int keptFirst, int keptLast, Entry middle) {
  /** A shorter string is written whole: replaying that needs no read of the old one. */
  private static final int MIN_STRING_BYTES = 4 << 10;

  /** The least ratio of the string's length to its new bytes. */
  private static final int MIN_SAVING_FACTOR = 8;

  private static final int BLOCK_BYTES = 128;

  /** Null unless both are long strings without siblings, and nearly the same. */
  public static @Nullable StringSplice between(Entry before, Entry after) {
    SingleElement to = onlyValue(after);
    SingleElement from = to == null || to.length() < MIN_STRING_BYTES ? null : onlyValue(before);
    if (to == null || from == null) {
      return null;
    }
    int common = Math.min(from.length(), to.length());
    int first =
        Arrays.mismatch(
            from.array(),
            from.offset(),
            from.offset() + common,
            to.array(),
            to.offset(),
            to.offset() + common);
    first = first < 0 ? common : first;
    int fromEnd = from.offset() + from.length();
    int toEnd = to.offset() + to.length();
    int last = 0;
    // whole blocks first, which the CPU compares many bytes at a time
    while (last + BLOCK_BYTES <= common - first
        && Arrays.equals(
            from.array(),
            fromEnd - last - BLOCK_BYTES,
            fromEnd - last,
            to.array(),
            toEnd - last - BLOCK_BYTES,
            toEnd - last)) {
      last += BLOCK_BYTES;
    }
    while (last < common - first
        && from.array()[fromEnd - last - 1] == to.array()[toEnd - last - 1]) {
      last++;
    }
    if (to.length() - first - last > to.length() / MIN_SAVING_FACTOR) {
      return null;
    }
    byte[] changed = Arrays.copyOfRange(to.array(), to.offset() + first, toEnd - last);
    return new StringSplice(
        before.unloaded(), first, last, after.with(SingleElement.of(to.dot(0), changed)));
  }

  private static @Nullable SingleElement onlyValue(Entry entry) {
    return entry.elements() instanceof SingleElement string && string.siblings() == 1
        ? string
        : null;
  }

  /** Whether an entry, loaded or not, is the version that was changed. */
  public boolean isBasedOn(Entry version) {
    return version.version().equals(base.version())
        && version.latestHybridTime() == base.latestHybridTime();
  }

  /** The whole new entry; null if the given one does not have the bytes that stay. */
  public @Nullable Entry applyTo(Entry whole) {
    SingleElement from = onlyValue(whole);
    SingleElement changed = onlyValue(middle);
    if (from == null
        || changed == null
        || keptFirst < 0
        || keptLast < 0
        || keptFirst > from.length() - keptLast) {
      return null;
    }
    byte[] value = new byte[keptFirst + changed.length() + keptLast];
    System.arraycopy(from.array(), from.offset(), value, 0, keptFirst);
    System.arraycopy(changed.array(), changed.offset(), value, keptFirst, changed.length());
    int lastAt = from.offset() + from.length() - keptLast;
    System.arraycopy(from.array(), lastAt, value, value.length - keptLast, keptLast);
    return middle.with(SingleElement.of(changed.dot(0), value));
  }
}
