package dev.rondo.storage.tree;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import org.jspecify.annotations.Nullable;

/**
 * Totals of some elements of a tree.
 *
 * @param count the number of elements
 * @param dottedValues the number of their values; higher than {@code count} when there are siblings
 * @param latestHybridTime the latest hybrid time of their dots
 * @param firstEndMillis when the first of them expires, in milliseconds since 1970; {@link #NO_END}
 *     for never. In a stream, when the first pending entry was delivered
 * @param lastEndMillis when the last of them expires; {@link #NO_END} for never
 * @param bytes the size of all keys and values
 * @param digest the sum of their hashes, by which replicas compare them; {@link #NO_DIGEST} if it
 *     is not known
 */
public record Summary(
    int count,
    int dottedValues,
    long latestHybridTime,
    long firstEndMillis,
    long lastEndMillis,
    long bytes,
    long digest) {

  /** The digest of pages that format 3 or an earlier one wrote, and of trees that need none. */
  public static final long NO_DIGEST = 0;

  /** Precedes a digest. Without one the count comes first, which is never 0. */
  private static final byte HAS_DIGEST = 0;

  /** The expiry of an element that never expires. */
  public static final long NO_END = Long.MAX_VALUE;

  /** Of no elements. */
  public static final Summary NONE = new Summary(0, 0, 0, NO_END, 0, 0, 0);

  /** Of these elements and others. */
  public Summary plus(Summary other) {
    if (count == 0) {
      return other;
    }
    return new Summary(
        Math.addExact(count, other.count),
        Math.addExact(dottedValues, other.dottedValues),
        Math.max(latestHybridTime, other.latestHybridTime),
        Math.min(firstEndMillis, other.firstEndMillis),
        Math.max(lastEndMillis, other.lastEndMillis),
        bytes + other.bytes,
        hasDigest() && other.hasDigest() ? digest + other.digest : NO_DIGEST);
  }

  /**
   * This summary after some of its elements were replaced; null if all others must be read to know
   * it.
   */
  @Nullable Summary replacing(Summary removed, Summary added) {
    boolean keepsExtremes =
        (removed.latestHybridTime < latestHybridTime || added.latestHybridTime >= latestHybridTime)
            && (removed.firstEndMillis > firstEndMillis || added.firstEndMillis <= firstEndMillis)
            && (removed.lastEndMillis < lastEndMillis
                || added.lastEndMillis >= lastEndMillis
                || (added.count == 0 && firstEndMillis == NO_END && removed.count < count));
    boolean gainsDigest = !hasDigest() && added.hasDigest();
    if (!keepsExtremes || gainsDigest) {
      return null;
    }
    int kept = count - removed.count;
    long keptDigest = hasDigest() ? digest - removed.digest : NO_DIGEST;
    return new Summary(
        Math.addExact(kept, added.count),
        Math.addExact(dottedValues - removed.dottedValues, added.dottedValues),
        Math.max(latestHybridTime, added.latestHybridTime),
        Math.min(firstEndMillis, added.firstEndMillis),
        Math.max(lastEndMillis, added.lastEndMillis),
        bytes - removed.bytes + added.bytes,
        (keptDigest != NO_DIGEST || kept == 0) && added.hasDigest()
            ? keptDigest + added.digest
            : NO_DIGEST);
  }

  boolean hasDigest() {
    return digest != NO_DIGEST || count == 0;
  }

  int sizeBytes() {
    return (digest == NO_DIGEST ? 0 : 1 + Long.BYTES)
        + Varint.sizeOf(count)
        + Varint.sizeOf(dottedValues)
        + Varint.sizeOf(latestHybridTime)
        + Varint.sizeOf(NO_END - firstEndMillis)
        + Varint.sizeOf(NO_END - lastEndMillis)
        + Varint.sizeOf(bytes);
  }

  void encode(ByteCursor into) {
    if (digest != NO_DIGEST) {
      into.put(HAS_DIGEST).putLong(digest);
    }
    Varint.write(count, into);
    Varint.write(dottedValues, into);
    Varint.write(latestHybridTime, into);
    Varint.write(NO_END - firstEndMillis, into);
    Varint.write(NO_END - lastEndMillis, into);
    Varint.write(bytes, into);
  }

  static Summary decode(ByteCursor from) {
    long first = Varint.read(from);
    long digest = first == HAS_DIGEST ? from.getLong() : NO_DIGEST;
    return new Summary(
        (int) (first == HAS_DIGEST ? Varint.read(from) : first),
        (int) Varint.read(from),
        Varint.read(from),
        NO_END - Varint.read(from),
        NO_END - Varint.read(from),
        Varint.read(from),
        digest);
  }
}
