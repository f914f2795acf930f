package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a collection that differ from those in its {@link Body}, as bytes: see {@code
 * storage/FORMAT.md}, "Heads and bodies". An instance walks over them in ascending order, and
 * decodes only what it is asked for.
 */
final class Patch {
  static final byte[] NONE = {};

  private final ByteCursor from;

  // The present element: its key's length, its key, its value's length, and its value.
  private int start;
  private int keyStart;
  private int keyEnd;
  private int valueStart;
  private int end;

  private Patch(byte[] patch) {
    this.from = ByteCursor.wrap(patch);
    next();
  }

  private void next() {
    start = end;
    if (from.position(start).hasRemaining()) {
      int keyLength = Varint.readCount(from, 1);
      keyStart = from.position();
      keyEnd = keyStart + keyLength;
      int valueLength = Varint.readCount(from.position(keyEnd), 1);
      valueStart = from.position();
      end = valueStart + valueLength;
    }
  }

  private boolean hasElement() {
    return start < end;
  }

  /** Passes the elements before a key; returns whether the key's own is next. */
  private boolean seek(byte[] key) {
    for (; hasElement(); next()) {
      int order = Arrays.compareUnsigned(from.array(), keyStart, keyEnd, key, 0, key.length);
      if (order >= 0) {
        return order == 0;
      }
    }
    return false;
  }

  private byte[] key() {
    return Arrays.copyOfRange(from.array(), keyStart, keyEnd);
  }

  /** {@link SingleElement#NOTHING} for an element that was removed. */
  private SingleElement element() {
    if (valueStart == end) {
      return SingleElement.NOTHING;
    }
    return StoredElement.decode(ByteCursor.wrap(from.array(), valueStart, end - valueStart));
  }

  /** The elements of a patch that have one of some keys, and were not removed. */
  static ArrayElements select(byte[] patch, Collection<byte[]> wanted) {
    byte[][] keys = ArrayElements.NO_KEYS;
    SingleElement[] values = ArrayElements.NO_VALUES;
    for (Patch walk = new Patch(patch); walk.hasElement(); walk.next()) {
      byte[] key = walk.keyAmong(wanted);
      if (key != null && walk.valueStart < walk.end) {
        keys = Arrays.copyOf(keys, keys.length + 1); // a patch has few elements
        values = Arrays.copyOf(values, keys.length);
        keys[keys.length - 1] = key;
        values[keys.length - 1] = walk.element();
      }
    }
    return ArrayElements.decoded(keys, values);
  }

  private byte @Nullable [] keyAmong(Collection<byte[]> keys) {
    for (byte[] key : keys) {
      if (Arrays.equals(from.array(), keyStart, keyEnd, key, 0, key.length)) {
        return key;
      }
    }
    return null;
  }

  /**
   * A patch with later changes; null if it would be longer than a limit.
   *
   * @param changes in ascending order
   */
  static byte @Nullable [] with(
      byte[] patch, Collection<Map.Entry<byte[], SingleElement>> changes, long maxBytes) {
    int size = EntryDeltaCodec.sizeOfElements(changes);
    if (size > maxBytes) {
      return null;
    }
    ByteCursor into = ByteCursor.allocate(patch.length + size);
    Patch walk = new Patch(patch);
    int copied = 0;
    for (var change : changes) {
      boolean isReplaced = walk.seek(change.getKey());
      into.put(patch, copied, walk.start - copied);
      copied = isReplaced ? walk.end : walk.start;
      EntryDeltaCodec.encodeElement(change.getKey(), change.getValue(), into);
    }
    int length = into.put(patch, copied, patch.length - copied).position();
    return length > maxBytes ? null : Arrays.copyOf(into.array(), length);
  }

  /** The elements of a patch that an earlier one does not have in the same version. */
  static SortedMap<byte[], SingleElement> changes(byte[] before, byte[] after) {
    SortedMap<byte[], SingleElement> changes = new TreeMap<>(Arrays::compareUnsigned);
    Patch old = new Patch(before);
    for (Patch walk = new Patch(after); walk.hasElement(); walk.next()) {
      byte[] key = walk.key();
      if (!old.seek(key)
          || !Arrays.equals(before, old.start, old.end, after, walk.start, walk.end)) {
        changes.put(key, walk.element());
      }
    }
    return changes;
  }

  /** The elements of a body with its patch. Applying a patch twice changes nothing. */
  static Elements apply(byte[] patch, Elements body) {
    if (patch.length == 0) {
      return body;
    }
    if (!(body instanceof ArrayElements elements)) {
      throw StoreException.corrupt("a patch of a body that is no collection");
    }
    List<Map.Entry<byte[], SingleElement>> changed = new ArrayList<>(2);
    for (Patch walk = new Patch(patch); walk.hasElement(); walk.next()) {
      changed.add(Map.entry(walk.key(), walk.element()));
    }
    return elements.with(changed);
  }
}
