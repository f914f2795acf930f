package dev.rondo.storage.compression;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import java.nio.BufferUnderflowException;

/**
 * The compressed form of an encoded body: see {@code storage/FORMAT.md}, "Compression".
 *
 * @param dictionary the id of its dictionary
 * @param checksum of the plain body, so that a wrong dictionary cannot give wrong bytes
 */
public record CompressedBody(int dictionary, int plainBytes, int checksum, ByteCursor frame) {
  /** Longer bodies are not compressed. */
  public static final int MAX_PLAIN_BYTES = 20 << 10;

  /** A plain body begins with its id, which never has this unnecessary second byte. */
  private static final short MARKER = (short) 0x8000;

  /** Whether the body at a cursor's position is compressed; the cursor does not move. */
  public static boolean isAt(ByteCursor body) {
    return body.remaining() >= Short.BYTES && body.duplicate().getShort() == MARKER;
  }

  /**
   * Reads the body that {@link #isAt} has found, and moves to its end.
   *
   * @throws StoreException CORRUPT when it is malformed
   */
  public static CompressedBody decode(ByteCursor from) {
    try {
      var _ = from.getShort();
      int dictionary = Varint.readPositive(from, Integer.MAX_VALUE);
      int plainBytes = Varint.readPositive(from, MAX_PLAIN_BYTES);
      int checksum = from.getInt();
      return new CompressedBody(
          dictionary, plainBytes, checksum, from.part(Varint.readPositive(from, plainBytes)));
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("a compressed body ends early");
    }
  }

  /** The length of its encoding. */
  public int size() {
    return Short.BYTES
        + Varint.sizeOf(dictionary)
        + Varint.sizeOf(plainBytes)
        + Integer.BYTES
        + Varint.sizeOf(frame.remaining())
        + frame.remaining();
  }

  byte[] encode() {
    ByteCursor into = ByteCursor.allocate(size()).putShort(MARKER);
    Varint.write(dictionary, into);
    Varint.write(plainBytes, into);
    Varint.write(frame.remaining(), into.putInt(checksum));
    return into.put(frame.array(), frame.position(), frame.remaining()).array();
  }
}
