package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The elements that one write adds and removes in a collection. A later edit of an element replaces
 * an earlier one. Not thread-safe.
 */
public final class ElementEdits {
  private static final Optional<byte[]> NO_VALUE = Optional.of(new byte[0]);

  /** About what an edit takes in memory besides its key and value. */
  private static final int EDIT_BYTES = 100;

  private final TreeMap<byte[], Optional<byte[]>> edits = new TreeMap<>(Arrays::compareUnsigned);
  private long bytes;

  /**
   * Edits that add all visible elements of a collection.
   *
   * @throws StoreException TOO_LARGE if they do not fit the memory
   */
  public static ElementEdits copyOf(MapElements elements) {
    elements.requireFitsMemory();
    ElementEdits all = new ElementEdits();
    for (int i = 0; i < elements.size(); i++) {
      all.put(elements.key(i), elements.value(i));
    }
    return all;
  }

  /**
   * Sets the value of an element. The caller must not use the arrays any more.
   *
   * @throws StoreException TOO_LARGE if all edits together do not fit the memory
   */
  public ElementEdits put(byte[] key, byte[] value) {
    grow(key);
    edits.put(key, Optional.of(value));
    return this;
  }

  /** Values do not count: a client has just sent them, or they were checked when they were read. */
  private void grow(byte[] key) {
    bytes += EDIT_BYTES + key.length;
    if (bytes > MapElements.MAX_COPIED_BYTES) {
      throw StoreException.tooLarge(
          "one command cannot change so much of a collection; change it in parts");
    }
  }

  /** Adds an element without a value. The caller must not use the array any more. */
  public ElementEdits add(byte[] key) {
    grow(key);
    edits.put(key, NO_VALUE);
    return this;
  }

  /**
   * Removes an element if it exists. The caller must not use the array any more.
   *
   * @throws StoreException as {@link #put}
   */
  public ElementEdits remove(byte[] key) {
    grow(key);
    edits.put(key, Optional.empty());
    return this;
  }

  /** Whether an element is added, so that it exists afterwards. */
  public boolean puts(byte[] key) {
    Optional<byte[]> edit = edits.get(key);
    return edit != null && edit.isPresent();
  }

  /** Whether an element is removed. */
  public boolean removes(byte[] key) {
    Optional<byte[]> edit = edits.get(key);
    return edit != null && edit.isEmpty();
  }

  /** Adds later edits. */
  public ElementEdits and(ElementEdits later) {
    edits.putAll(later.edits);
    return this;
  }

  /** Passes the key and value of each added element. */
  public void forEachPut(BiConsumer<byte[], byte[]> element) {
    edits.forEach((key, value) -> value.ifPresent(put -> element.accept(key, put)));
  }

  /** How many elements are put or removed. */
  public int size() {
    return edits.size();
  }

  /** Whether nothing is to be done. */
  public boolean isEmpty() {
    return edits.isEmpty();
  }

  /** The added and removed elements, in ascending order; must not be changed. */
  public Set<byte[]> keys() {
    return edits.keySet();
  }

  /** The edits in ascending order of the element keys; a removal has no value. */
  Set<Map.Entry<byte[], Optional<byte[]>>> ascending() {
    return edits.entrySet();
  }
}
