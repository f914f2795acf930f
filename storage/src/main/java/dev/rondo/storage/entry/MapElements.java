package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.Murmur3;
import dev.rondo.storage.version.Dot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a collection by index, from 0 on: the fields of a hash, the members of a set, the
 * items of a list. The commands of each type interpret keys and values. A look-up by key or index
 * costs O(log n).
 *
 * <p>Lists and streams are in ascending order of their keys, compared as unsigned bytes. The order
 * of the others depends on how they are stored: as {@link ArrayElements} while they fit in a row,
 * otherwise as {@link TreeElements}.
 *
 * <p>Immutable, except for values that are computed or read when they are first needed. Elements
 * from a store may be used only until the call that passed them returns, because pages of a tree
 * are deleted when it changes; {@link #inMemory} copies them.
 */
public abstract sealed class MapElements implements Elements
    permits ArrayElements, EditedElements, TreeElements {
  /**
   * The largest collection that is sent whole; less than half of the longest frame between nodes.
   */
  static final long MAX_WEIGHT_BYTES = 256L << 20;

  /**
   * The largest part of a collection that can be held in memory several times without harming other
   * clients.
   */
  public static final long MAX_COPIED_BYTES =
      Math.min(MAX_WEIGHT_BYTES, Runtime.getRuntime().maxMemory() / 6);

  /**
   * How much of their contents the rows of one request may have in memory in advance. The others
   * are loaded when the work uses them, so that DEL or EXISTS of many large values needs little
   * memory.
   */
  public static final long MAX_PRELOADED_BYTES = Runtime.getRuntime().maxMemory() / 32;

  private static final long MAX_TRANSACTION_BYTES = Runtime.getRuntime().maxMemory() / 3;

  /** What {@link #changesSince} returns when nothing has changed. */
  static final SortedMap<byte[], SingleElement> NO_CHANGES =
      Collections.unmodifiableSortedMap(new TreeMap<>(Arrays::compareUnsigned));

  MapElements() {}

  /**
   * New elements that one write made.
   *
   * @return {@link #NONE} when the edits put nothing
   */
  public static Elements of(ElementEdits edits, Dot dot) {
    return ArrayElements.EMPTY.edit(edits, dot);
  }

  /**
   * Refuses a collection that is too large for a frame to other nodes.
   *
   * @throws StoreException TOO_LARGE
   */
  public void requireFitsFrame() {
    if (weightBytes() > MAX_WEIGHT_BYTES) {
      throw StoreException.tooLarge(
          "a collection takes at most " + (MAX_WEIGHT_BYTES >> 20) + " MB of memory");
    }
  }

  /**
   * Refuses to copy a collection that does not fit the memory.
   *
   * @throws StoreException TOO_LARGE
   */
  public void requireFitsMemory() {
    requireFitsMemory(weightBytes());
  }

  /** Whether {@link #requireFitsMemory} would pass. */
  boolean fitsMemory() {
    return weightBytes() <= MAX_COPIED_BYTES;
  }

  /** Fails with TOO_LARGE if a collection of this size is too large to be copied into memory. */
  public static void requireFitsMemory(long bytes) {
    if (bytes > MAX_COPIED_BYTES) {
      throw StoreException.tooLarge(
          "a collection of more than "
              + (MAX_COPIED_BYTES >> 20)
              + " MB can only be read and changed in parts");
    }
  }

  /** Fails with TOO_LARGE if a transaction that holds {@code bytes} of values may load no more. */
  public static void requireFitsTransaction(long bytes) {
    if (bytes > MAX_TRANSACTION_BYTES) {
      throw StoreException.tooLarge(
          "a command or transaction can hold at most "
              + (MAX_TRANSACTION_BYTES >> 20)
              + " MB of values");
    }
  }

  /** How many elements there are; at least one. */
  public abstract int size();

  /** Whether an element has several values, because writes were concurrent. */
  public boolean hasSiblings() {
    return dottedValues() > size();
  }

  /**
   * The number of values of all elements; higher than the number of elements if there are siblings.
   */
  public abstract int dottedValues();

  /** The i-th key; must not be changed. */
  public abstract byte[] key(int i);

  /**
   * The visible value of the i-th element, the latest one if there are siblings. Must not be
   * changed.
   */
  public byte[] value(int i) {
    return element(i).value(0);
  }

  /** The dotted values of the i-th element. */
  public abstract SingleElement element(int i);

  /** The index of a key, or, when it is missing, {@code -(its index if it were added) - 1}. */
  public abstract int indexOf(byte[] key);

  /** Whether the collection has an element. */
  public boolean contains(byte[] key) {
    return indexOf(key) >= 0;
  }

  /** The visible value of an element; null when it is missing. Must not be changed. */
  public byte @Nullable [] get(byte[] key) {
    int i = indexOf(key);
    return i < 0 ? null : value(i);
  }

  /** The dotted values of an element; empty when it is missing. */
  final SingleElement elementOf(byte[] key) {
    int i = indexOf(key);
    return i < 0 ? SingleElement.NOTHING : element(i);
  }

  /**
   * The elements by rank: in ascending order of their visible values, compared as unsigned bytes,
   * and among equal values of their keys. Used for sorted sets.
   *
   * @throws IllegalStateException when these elements are stored as another type
   */
  public abstract Ranked ranked();

  /** The order of {@link #ranked}. A rank counts from 0. */
  public interface Ranked {
    /** The key of a rank; must not be changed. */
    byte[] key(int rank);

    /** The value of a rank; must not be changed. */
    byte[] value(int rank);

    /** The rank of an element, or the rank that it would have. */
    int rankOf(byte[] key, byte[] value);
  }

  /**
   * The elements in scan order, which is that of the {@link #hashOf} their keys. Not for lists and
   * streams.
   */
  public abstract Scanned scanned();

  /** The order of {@link #scanned}. */
  public interface Scanned {
    /** The index of the element at a position of this order. */
    int place(int position);

    /**
     * The first position whose key's hash is not lower than this one; the size when there is none.
     */
    int firstFrom(long hash);
  }

  /** An element key's position in scan order: 0 to 2^32 - 1. Must never change. */
  public static long hashOf(byte[] key) {
    return Integer.toUnsignedLong(Murmur3.hash32(key));
  }

  /** When the fields of a hash expire. */
  public abstract HashFields.Expiries fieldExpiries();

  /** The indexes of a hash's fields that have expired, ascending. */
  public int[] expiredFields(long nowMillis) {
    return IntStream.range(0, size())
        .filter(i -> HashFields.expireAtMillis(value(i)) < nowMillis)
        .toArray();
  }

  /**
   * The places of a stream's pending entries, from one to another which is not included, that may
   * have been delivered at or before a time; ascending.
   */
  public int[] mayBeDeliveredBy(int from, int to, long millis) {
    return IntStream.range(from, to).toArray();
  }

  /** The places of the elements that have siblings, ascending. */
  public int[] withSiblings() {
    return IntStream.range(0, size()).filter(i -> element(i).siblings() > 1).toArray();
  }

  /**
   * The elements after some edits, which replace all siblings of the edited elements.
   *
   * @param dot the write that makes the edits
   * @return {@link #NONE} when nothing is left
   */
  public abstract Elements edit(ElementEdits edits, Dot dot);

  /**
   * A copy with some elements replaced.
   *
   * @param elements the new values of each key; {@link SingleElement#NOTHING} to remove it
   * @return {@link #NONE} when nothing is left
   */
  abstract Elements with(SortedMap<byte[], SingleElement> elements);

  /**
   * The difference between these elements and those from which they were made by edits.
   *
   * @return the present values of each changed key, {@link SingleElement#NOTHING} if it was
   *     removed; null when all elements would have to be read to find that out
   */
  abstract @Nullable SortedMap<byte[], SingleElement> changesSince(MapElements before);

  /**
   * Whether these elements have the same keys and values as others, of whatever versions.
   *
   * @param before those from which these were made by edits
   */
  public final boolean hasValuesOf(MapElements before) {
    SortedMap<byte[], SingleElement> changes = changesSince(before);
    return changes != null
        && changes.entrySet().stream()
            .allMatch(each -> haveSameValue(before.elementOf(each.getKey()), each.getValue()));
  }

  private static boolean haveSameValue(SingleElement one, SingleElement other) {
    return !one.isEmpty() && !other.isEmpty() && Arrays.equals(one.value(0), other.value(0));
  }

  /** All elements in memory, which can be used for any time: O(n). */
  public abstract ArrayElements inMemory();

  /**
   * The elements that one write changes, as it leaves them, in ascending order. Neighbours with the
   * same value share their object: the members of a set have none.
   */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  static List<Map.Entry<byte[], SingleElement>> edited(ElementEdits edits, Dot dot) {
    List<Map.Entry<byte[], SingleElement>> edited = new ArrayList<>(edits.size());
    SingleElement last = SingleElement.NOTHING;
    for (ElementEdits.Edit edit : edits.ascending()) {
      byte[] value = edit.value();
      if (value != null && (last.isEmpty() || last.value(0) != value)) {
        last = SingleElement.of(dot, value);
      }
      edited.add(Map.entry(edit.key(), value == null ? SingleElement.NOTHING : last));
    }
    return edited;
  }

  @Override
  public Elements merge(CausalContext context, Elements other, CausalContext otherContext) {
    return inMemory()
        .merge(context, other instanceof MapElements map ? map.inMemory() : other, otherContext);
  }
}
