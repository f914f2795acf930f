package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.tree.ElementRun;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one copy of a collection has between two keys of its tree.
 *
 * @param from the first key
 * @param to the key after the last; empty for the end
 * @param digest of the elements; 0 if there are none, or if they are listed
 * @param elements all of them, ascending, as the tree has them; null if only the digest is given
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ElementRange(byte[] from, byte[] to, long digest, @Nullable ElementRun elements) {
  private static final byte VERSION = 1;
  private static final int MIN_RANGE_BYTES = 3;

  /** How many bytes it takes when it is encoded. */
  public int sizeBytes() {
    return Varint.sizeWithLength(from)
        + Varint.sizeWithLength(to)
        + 1
        + (elements == null ? Long.BYTES : elements.sizeBytes());
  }

  /** Encodes ranges as {@code cluster/PROTOCOL.md} specifies. */
  public static byte[] encode(List<ElementRange> ranges) {
    int size = ranges.stream().mapToInt(ElementRange::sizeBytes).sum();
    ByteCursor into = ByteCursor.allocate(1 + Varint.sizeOf(ranges.size()) + size).put(VERSION);
    Varint.write(ranges.size(), into);
    ranges.forEach(range -> range.write(into));
    return into.array();
  }

  private void write(ByteCursor into) {
    Varint.writeBytes(from, into);
    Varint.writeBytes(to, into);
    if (elements == null) {
      into.put((byte) 0).putLong(digest);
    } else {
      elements.encode(into.put((byte) 1));
    }
  }

  /**
   * Decodes ranges, which share the array.
   *
   * @throws StoreException CORRUPT when the bytes are malformed
   */
  public static List<ElementRange> decode(byte[] bytes) {
    ByteCursor in = ByteCursor.wrap(bytes);
    try {
      if (in.get() != VERSION) {
        throw StoreException.corrupt("ranges of unknown version " + bytes[0]);
      }
      List<ElementRange> ranges = new ArrayList<>();
      for (int i = Varint.readCount(in, MIN_RANGE_BYTES); i > 0; i--) {
        ranges.add(read(in));
      }
      if (in.hasRemaining()) {
        throw StoreException.corrupt("ranges do not end where they should");
      }
      return ranges;
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("ranges end early");
    }
  }

  private static ElementRange read(ByteCursor in) {
    byte[] from = Varint.readBytes(in);
    byte[] to = Varint.readBytes(in);
    return in.get() == 0
        ? new ElementRange(from, to, in.getLong(), null)
        : new ElementRange(from, to, 0, ElementRun.decode(in));
  }
}
