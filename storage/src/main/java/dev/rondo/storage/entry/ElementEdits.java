package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ShortKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The elements that one write adds and removes in a collection. A later edit of an element replaces
 * an earlier one. Not thread-safe.
 */
public final class ElementEdits {
  private static final byte[] NO_VALUE = {};

  /** About what an edit takes in memory besides its key and value. */
  public static final int EDIT_BYTES = 100;

  /** The only edit, as most commands have; null once there are {@link #several}. */
  private @Nullable Edit only;

  private @Nullable TreeMap<byte[], Edit> several;
  private long bytes;

  /**
   * The edit of one element.
   *
   * @param value null for a removal
   * @param increment how the value was made from the old one; null if it does not depend on that
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Edit(byte[] key, byte @Nullable [] value, @Nullable Increment increment) {}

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
    return with(new Edit(key, value, null));
  }

  /** As {@link #put(byte[], byte[])}, for a value that may be that of a counter. */
  public ElementEdits put(byte[] key, byte[] value, @Nullable Increment increment) {
    grow(key);
    return then(new Edit(key, value, increment));
  }

  private ElementEdits then(Edit edit) {
    Increment increment = edit.increment();
    Edit earlier = increment == null ? null : of(edit.key());
    return increment == null || earlier == null
        ? with(edit)
        : with(new Edit(edit.key(), edit.value(), increment.after(earlier.increment())));
  }

  private ElementEdits with(Edit edit) {
    if (several == null && only != null) {
      several = new TreeMap<>(ShortKeys::compare);
      several.put(only.key(), only);
      only = null;
    }
    if (several == null) {
      only = edit;
    } else {
      several.put(edit.key(), edit);
    }
    return this;
  }

  private @Nullable Edit of(byte[] key) {
    if (several != null) {
      return several.get(key);
    }
    return only != null && Arrays.equals(only.key(), key) ? only : null;
  }

  /** Values do not count: a client has just sent them, or they were checked when they were read. */
  private void grow(byte[] key) {
    if (bytes > 0) { // the charge of a request covers its first edit
      WorkMemory.current().addEdit(key.length);
    }
    bytes += EDIT_BYTES + key.length;
    if (bytes > MapElements.MAX_COPIED_BYTES) {
      throw StoreException.tooLarge(
          "one command cannot change so much of a collection; change it in parts");
    }
  }

  /** Adds an element without a value. The caller must not use the array any more. */
  public ElementEdits add(byte[] key) {
    return put(key, NO_VALUE);
  }

  /**
   * Removes an element if it exists. The caller must not use the array any more.
   *
   * @throws StoreException as {@link #put}
   */
  public ElementEdits remove(byte[] key) {
    grow(key);
    return with(new Edit(key, null, null));
  }

  /** Whether an element is added, so that it exists afterwards. */
  public boolean puts(byte[] key) {
    Edit edit = of(key);
    return edit != null && edit.value() != null;
  }

  /** Whether any element is added. */
  public boolean putsAny() {
    return ascending().stream().anyMatch(edit -> edit.value() != null);
  }

  /** Whether an element is removed. */
  public boolean removes(byte[] key) {
    Edit edit = of(key);
    return edit != null && edit.value() == null;
  }

  /** Adds later edits. */
  public ElementEdits and(ElementEdits later) {
    later.ascending().forEach(this::then);
    return this;
  }

  /** Adds later edits as plain values, for a key whose increments do not merge as such. */
  public ElementEdits andValuesOf(ElementEdits later) {
    for (Edit edit : later.ascending()) {
      with(edit.increment() == null ? edit : new Edit(edit.key(), edit.value(), null));
    }
    return this;
  }

  /** How an element's value was made from its old one; null if it does not depend on that. */
  public @Nullable Increment incrementOf(byte[] key) {
    Edit edit = of(key);
    return edit == null ? null : edit.increment();
  }

  /** Whether any value was made from the old one. */
  public boolean hasIncrements() {
    for (Edit edit : ascending()) {
      if (edit.increment() != null) {
        return true;
      }
    }
    return false;
  }

  /** Whether any field is incremented. A change of its TTL alone writes the same value again. */
  public boolean countsAny() {
    for (Edit edit : ascending()) {
      Increment increment = edit.increment();
      if (increment != null && edit.value() != null && !increment.repeats(edit.value())) {
        return true;
      }
    }
    return false;
  }

  /** Passes the key and value of each added element. */
  public void forEachPut(BiConsumer<byte[], byte[]> element) {
    for (Edit edit : ascending()) {
      byte[] value = edit.value();
      if (value != null) {
        element.accept(edit.key(), value);
      }
    }
  }

  /** The size of the keys and values of the added elements. */
  public long putBytes() {
    long total = 0;
    for (Edit edit : ascending()) {
      byte[] value = edit.value();
      total += value == null ? 0 : edit.key().length + value.length;
    }
    return total;
  }

  /** How many elements are put or removed. */
  public int size() {
    return several != null ? several.size() : only != null ? 1 : 0;
  }

  /** Whether nothing is to be done. */
  public boolean isEmpty() {
    return size() == 0;
  }

  /** The added and removed elements, in ascending order; must not be changed. */
  public List<byte[]> keys() {
    List<byte[]> keys = new ArrayList<>(size());
    for (Edit edit : ascending()) {
      keys.add(edit.key());
    }
    return keys;
  }

  /** The edits in ascending order of the element keys. */
  Collection<Edit> ascending() {
    return several != null ? several.values() : only != null ? List.of(only) : List.of();
  }

  /**
   * Removes the elements that some arguments name, and returns how many different ones existed.
   *
   * @param from the first of these arguments
   */
  public int removeAll(byte[][] arguments, int from, Predicate<byte[]> exists) {
    int removed = 0;
    for (int i = from; i < arguments.length; i++) {
      removed += exists.test(arguments[i]) && !removes(arguments[i]) ? 1 : 0;
      remove(arguments[i]);
    }
    return removed;
  }
}
