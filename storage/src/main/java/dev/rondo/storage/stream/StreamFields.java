package dev.rondo.storage.stream;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Fields and values of a stream's entry, by turns, in the order in which they were given: the value
 * of an element {@link StreamKeys#entry}.
 *
 * <pre>
 * number of fields(varint), and for each of them, and of their values:
 * length(varint) bytes
 * </pre>
 */
public final class StreamFields {
  private StreamFields() {}

  /**
   * Encodes fields and values.
   *
   * @param fieldsAndValues an even number of them
   */
  public static byte[] encode(List<byte[]> fieldsAndValues) {
    int pairs = fieldsAndValues.size() / 2;
    int bytes = Varint.sizeOf(pairs);
    for (byte[] part : fieldsAndValues) {
      bytes += Varint.sizeWithLength(part);
    }
    ByteCursor into = ByteCursor.allocate(bytes);
    Varint.write(pairs, into);
    for (byte[] part : fieldsAndValues) {
      Varint.writeBytes(part, into);
    }
    return into.array();
  }

  /** Receives the position of a field or value. */
  @FunctionalInterface
  public interface Part {
    void at(int offset, int length);
  }

  /** How many fields and values there are together. */
  public static int count(byte[] stored) {
    return 2 * Varint.readCount(ByteCursor.wrap(stored), 2);
  }

  /**
   * Passes the positions of fields and values, alternately.
   *
   * @throws StoreException when the bytes are malformed
   */
  public static void forEach(byte[] stored, Part part) {
    ByteCursor from = ByteCursor.wrap(stored);
    try {
      for (int left = 2 * Varint.readCount(from, 2); left > 0; left--) {
        int length = Varint.readCount(from, 1);
        part.at(from.position(), length);
        from.position(from.position() + length);
      }
    } catch (BufferUnderflowException _) {
      throw StoreException.corrupt("not an entry of a stream");
    }
  }

  /** Fields and values, by turns; as {@link #forEach}. */
  public static List<byte[]> decode(byte[] stored) {
    List<byte[]> fieldsAndValues = new ArrayList<>();
    forEach(
        stored,
        (offset, length) ->
            fieldsAndValues.add(Arrays.copyOfRange(stored, offset, offset + length)));
    return fieldsAndValues;
  }
}
