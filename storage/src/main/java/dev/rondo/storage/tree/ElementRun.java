package dev.rondo.storage.tree;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.ShortKeys;
import dev.rondo.storage.bytes.Varint;
import java.util.Arrays;
import java.util.List;

/**
 * Elements of a tree in ascending order, encoded one after another as in a leaf. They stay encoded
 * in memory, so neighbours are copied together and need no objects. Immutable.
 */
public final class ElementRun {
  public static final ElementRun EMPTY = new ElementRun(new byte[0], new int[1]);

  private static final int MIN_ELEMENT_BYTES = 2;

  private static final int CACHE_LINE_BYTES = 64;

  /** A longer run has large values, most of which a search does not need. */
  private static final int MAX_PREFETCHED_BYTES = 1536;

  /**
   * Consumes the prefetching reads, which the compiler would remove if their result were unused.
   */
  @SuppressWarnings("UnusedVariable")
  private static int checksum;

  private final byte[] bytes;

  /** Where the length of each key and of each value begins; then where the last value ends. */
  private final int[] offsets;

  private ElementRun(byte[] bytes, int[] offsets) {
    this.bytes = bytes;
    this.offsets = offsets;
  }

  /**
   * Reads the number of elements and the elements.
   *
   * @param from wraps a whole array, which the result shares
   * @throws dev.rondo.storage.StoreException CORRUPT if the bytes are malformed
   * @throws java.nio.BufferUnderflowException if they end early
   */
  public static ElementRun decode(ByteCursor from) {
    int[] offsets = new int[2 * Varint.readCount(from, MIN_ELEMENT_BYTES) + 1];
    offsets[0] = from.position();
    for (int i = 1; i < offsets.length; i++) {
      offsets[i] = Varint.readCount(from, 1) + from.position();
      from.position(offsets[i]);
    }
    return new ElementRun(from.array(), offsets);
  }

  /** Writes what {@link #decode} reads. */
  public void encode(ByteCursor into) {
    Varint.write(size(), into);
    into.put(bytes, offsets[0], length());
  }

  /** How many bytes {@link #encode} writes. */
  public int sizeBytes() {
    return Varint.sizeOf(size()) + length();
  }

  private int length() {
    return offsets[offsets.length - 1] - offsets[0];
  }

  /** About how many bytes it takes in memory. */
  int weightBytes() {
    return 64 + bytes.length + Integer.BYTES * offsets.length;
  }

  /** The number of elements. */
  public int size() {
    return offsets.length / 2;
  }

  /** A copy of the i-th key. */
  public byte[] key(int i) {
    return Arrays.copyOfRange(bytes, keyStart(i), keyEnd(i));
  }

  /** A copy of the i-th value. */
  public byte[] value(int i) {
    return Arrays.copyOfRange(bytes, valueStart(i), valueEnd(i));
  }

  /** Brings this run into the CPU cache by reads that overlap, which those of a search cannot. */
  ElementRun prefetched() {
    int sum = 0;
    for (int i = 0;
        bytes.length <= MAX_PREFETCHED_BYTES && i < bytes.length;
        i += CACHE_LINE_BYTES) {
      sum += bytes[i];
    }
    if (sum == Integer.MIN_VALUE) {
      checksum = sum;
    }
    return this;
  }

  /** The index of a key, or {@code -(its index if it were added) - 1}. */
  int indexOf(byte[] key) {
    int low = 0;
    int high = size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = compare(middle, key);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  /** Compares the i-th key with another, as unsigned bytes. */
  int compare(int i, byte[] key) {
    return ShortKeys.compare(bytes, keyStart(i), keyEnd(i), key);
  }

  /** Whether the keys are in order, which {@link #decode} does not check. */
  boolean isAscending() {
    for (int i = 1; i < size(); i++) {
      if (Arrays.compareUnsigned(
              bytes, keyStart(i - 1), keyEnd(i - 1), bytes, keyStart(i), keyEnd(i))
          >= 0) {
        return false;
      }
    }
    return true;
  }

  // Reading without copies.

  /** The array that the following positions refer to; must not be changed. */
  public byte[] bytes() {
    return bytes;
  }

  /** The i-th key, in {@link #bytes}. */
  ByteCursor viewKey(int i) {
    int start = keyStart(i);
    return ByteCursor.wrap(bytes, start, keyEnd(i) - start);
  }

  /** The i-th value, in {@link #bytes}. */
  ByteCursor viewValue(int i) {
    int start = valueStart(i);
    return ByteCursor.wrap(bytes, start, valueEnd(i) - start);
  }

  public int keyStart(int i) {
    return Varint.skip(bytes, offsets[2 * i]);
  }

  public int keyEnd(int i) {
    return offsets[2 * i + 1];
  }

  public int valueStart(int i) {
    return Varint.skip(bytes, offsets[2 * i + 1]);
  }

  public int valueEnd(int i) {
    return offsets[2 * i + 2];
  }

  /** The encoded size of the elements from one index to another, which is not included. */
  int bytesOf(int from, int to) {
    return offsets[2 * to] - offsets[2 * from];
  }

  // Other runs.

  /** This run with a changed copy of its {@link #bytes}, in which only values differ. */
  public ElementRun withBytes(byte[] changed) {
    return new ElementRun(changed, offsets);
  }

  /** The elements from one index to another, which is not included; shares the array. */
  ElementRun slice(int from, int to) {
    return to - from == size()
        ? this
        : new ElementRun(bytes, Arrays.copyOfRange(offsets, 2 * from, 2 * to + 1));
  }

  /** This run in a form that keeps little else in memory. */
  ElementRun trimmed() {
    return isTrimmed() ? this : concat(List.of(this));
  }

  private boolean isTrimmed() {
    return length() >= bytes.length - bytes.length / 8;
  }

  /** The elements of several runs, each of which begins after the one before. */
  static ElementRun concat(List<ElementRun> runs) {
    int size = 0;
    long length = 0;
    for (ElementRun run : runs) {
      size += run.size();
      length += run.length();
    }
    Writer all = new Writer(size, length);
    runs.forEach(run -> all.copy(run, 0, run.size()));
    return all.finish();
  }

  /**
   * The elements after some edits.
   *
   * @param edits ascending by key, each key once
   */
  public ElementRun edit(List<Edit> edits) {
    Edit[] all = edits.toArray(Edit[]::new);
    return edit(all, 0, indexesOf(all, 0, all.length));
  }

  /** The {@link #indexOf} the key of each edit from one index to another, which is not included. */
  int[] indexesOf(Edit[] edits, int from, int to) {
    int[] found = new int[to - from];
    for (int i = 0; i < found.length; i++) {
      found[i] = indexOf(edits[from + i].key());
    }
    return found;
  }

  /**
   * The elements after the edits from index {@code first} on, whose {@link #indexesOf} are known.
   */
  ElementRun edit(Edit[] edits, int first, int[] found) {
    int size = size();
    long length = length();
    for (int i = 0; i < found.length; i++) {
      Edit edit = edits[first + i];
      size += (edit.value() == null ? 0 : 1) - (found[i] < 0 ? 0 : 1);
      length += edit.sizeBytes() - (found[i] < 0 ? 0 : bytesOf(found[i], found[i] + 1));
    }
    Edit.Value value = found.length == 1 && found[0] >= 0 ? edits[first].value() : null;
    if (value != null && length == length() && isTrimmed()) {
      // most new scores, counts and fields have the length of the old ones, so the offsets stay
      byte[] copy = bytes.clone();
      // the cursor ends with the value, because a varint may overwrite what follows it
      value.encode(ByteCursor.wrap(copy, valueStart(found[0]), value.sizeBytes()));
      return withBytes(copy);
    }
    Writer edited = new Writer(size, length);
    int from = 0;
    for (int i = 0; i < found.length; i++) {
      int to = found[i] < 0 ? -found[i] - 1 : found[i];
      edited.copy(this, from, to);
      edited.add(edits[first + i]);
      from = found[i] < 0 ? to : to + 1;
    }
    edited.copy(this, from, size());
    return edited.finish();
  }

  /** Fills a run whose exact size is known. */
  private static final class Writer {
    private final ByteCursor into;
    private final int[] offsets;
    private int next;

    Writer(int size, long length) {
      into = ByteCursor.allocate(Math.toIntExact(length));
      offsets = new int[2 * size + 1];
    }

    void copy(ElementRun run, int from, int to) {
      int shift = into.position() - run.offsets[2 * from];
      int count = 2 * (to - from);
      System.arraycopy(run.offsets, 2 * from, offsets, next, count);
      for (int i = next; shift != 0 && i < next + count; i++) {
        offsets[i] += shift;
      }
      next += count;
      into.put(run.bytes, run.offsets[2 * from], run.bytesOf(from, to));
    }

    void add(Edit edit) {
      Edit.Value value = edit.value();
      if (value != null) {
        offsets[next++] = into.position();
        Varint.write(edit.key().length, into);
        offsets[next++] = into.put(edit.key()).position();
        Varint.write(value.sizeBytes(), into);
        value.encode(into);
      }
    }

    ElementRun finish() {
      offsets[next] = into.position();
      return new ElementRun(into.array(), offsets);
    }
  }
}
