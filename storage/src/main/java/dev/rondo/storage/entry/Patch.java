package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the elements of a collection that differ from those in its {@link Body}: see {@code
 * storage/FORMAT.md}, "Heads and bodies". Pure.
 */
final class Patch {
  static final byte[] NONE = {};

  private Patch() {}

  /** A patch with later changes; null if it would be longer than a limit. */
  static byte @Nullable [] with(
      byte[] patch, SortedMap<byte[], SingleElement> changes, long maxBytes) {
    if (EntryDeltaCodec.sizeOfElements(changes) > maxBytes) {
      return null;
    }
    SortedMap<byte[], SingleElement> all = changes;
    if (patch.length > 0) {
      all = decode(patch);
      all.putAll(changes);
    }
    return encode(all, maxBytes);
  }

  /** The patch of some elements; null if it would be longer than a limit. */
  static byte @Nullable [] encode(SortedMap<byte[], SingleElement> all, long maxBytes) {
    int size = EntryDeltaCodec.sizeOfElements(all);
    if (size > maxBytes) {
      return null;
    }
    ByteBuffer into = ByteBuffer.allocate(size);
    EntryDeltaCodec.encodeElements(all, into);
    return into.array();
  }

  /** The elements of a body with its patch. Applying a patch twice changes nothing. */
  static Elements apply(byte[] patch, Elements body) {
    if (patch.length == 0) {
      return body;
    }
    if (!(body instanceof ArrayElements elements)) {
      throw StoreException.corrupt("a patch of a body that is no collection");
    }
    return elements.with(decode(patch));
  }

  static SortedMap<byte[], SingleElement> decode(byte[] patch) {
    SortedMap<byte[], SingleElement> elements = new TreeMap<>(Arrays::compareUnsigned);
    ByteBuffer from = ByteBuffer.wrap(patch);
    while (from.hasRemaining()) {
      EntryDeltaCodec.decodeElement(from, elements);
    }
    return elements;
  }
}
