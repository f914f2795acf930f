package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.version.Dot;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes one element as a value in a tree: see {@code storage/FORMAT.md}, "Trees". Unlike an
 * element in a row it contains the complete actors, because there is no vector clock beside it.
 */
final class StoredElement {
  private static final int MIN_SIBLING_BYTES = 11;

  private StoredElement() {}

  static int sizeOf(SingleElement element) {
    int size = Varint.sizeOf(element.siblings());
    for (int i = 0; i < element.siblings(); i++) {
      Dot dot = element.dot(i);
      size += Long.BYTES + Varint.sizeOf(dot.counter());
      size += Varint.sizeOf(dot.counter() ^ dot.hybridTime());
      size += Varint.sizeOf(element.value(i).length) + element.value(i).length;
    }
    return size;
  }

  static byte[] encode(SingleElement element) {
    byte[] bytes = new byte[sizeOf(element)];
    encode(element, ByteBuffer.wrap(bytes));
    return bytes;
  }

  /** Writes an element; the buffer must have {@link #sizeOf} bytes left. */
  static void encode(SingleElement element, ByteBuffer into) {
    Varint.write(element.siblings(), into);
    for (int i = 0; i < element.siblings(); i++) {
      Dot dot = element.dot(i);
      into.putLong(dot.actor());
      Varint.write(dot.counter(), into);
      // in a cluster they are one number
      Varint.write(dot.counter() ^ dot.hybridTime(), into);
      Varint.write(element.value(i).length, into);
      into.put(element.value(i));
    }
  }

  /**
   * Reads an element.
   *
   * @throws StoreException CORRUPT if the bytes cannot be decoded
   */
  static SingleElement decode(byte[] bytes) {
    ByteBuffer from = ByteBuffer.wrap(bytes);
    try {
      int siblings = Varint.readCount(from, MIN_SIBLING_BYTES);
      List<Dot> dots = new ArrayList<>(siblings);
      List<byte[]> values = new ArrayList<>(siblings);
      for (int i = 0; i < siblings; i++) {
        long actor = from.getLong();
        long counter = Varint.read(from);
        dots.add(new Dot(actor, counter, counter ^ Varint.read(from)));
        byte[] value = new byte[Varint.readCount(from, 1)];
        from.get(value);
        values.add(value);
      }
      if (siblings == 0 || from.hasRemaining()) {
        throw StoreException.corrupt("not an element of a tree");
      }
      return siblings == 1
          ? SingleElement.of(dots.get(0), values.get(0))
          : SingleElement.ofSiblings(dots, values);
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("element of a tree ends early");
    }
  }
}
