package dev.rondo.storage.version;

import dev.rondo.storage.bytes.Murmur3;
import java.util.List;
import java.util.stream.Stream;

/**
 * What clients have removed from a key since its database was flushed, so that an undo does not
 * restore it: {@code cluster/UNDO.md}. The notes only accumulate.
 *
 * @param isReplaced whether the key was deleted or replaced as a whole
 * @param isOverflown whether more elements were removed than are listed
 * @param elements the hashes of the removed elements, of 31 bits each, ascending
 */
public record UndoNotes(boolean isReplaced, boolean isOverflown, List<Integer> elements) {
  /** The notes of a key from which nothing was removed. */
  public static final UndoNotes NONE = new UndoNotes(false, false, List.of());

  /** How many removed elements a write lists. A merge keeps those of both sides. */
  public static final int MAX_ELEMENTS = 16;

  /** How many different hashes there are; fixed by the on-disk format. */
  private static final int HASHES = Integer.MAX_VALUE - 3;

  static UndoNotes of(boolean isReplaced, boolean isOverflown, List<Integer> elements) {
    return isReplaced || isOverflown || !elements.isEmpty()
        ? new UndoNotes(isReplaced, isOverflown, List.copyOf(elements))
        : NONE;
  }

  boolean isEmpty() {
    return !isFull() && elements.isEmpty();
  }

  /** Whether an element is listed as removed. */
  public boolean isRemoved(byte[] element) {
    return !elements.isEmpty() && elements.contains(hashOf(element));
  }

  /** Whether the removal of further elements changes nothing. */
  public boolean isFull() {
    return isReplaced || isOverflown;
  }

  public UndoNotes replaced() {
    return of(true, isOverflown, elements);
  }

  public UndoNotes removed(byte[] element) {
    if (isFull() || isRemoved(element)) {
      return this;
    }
    return elements.size() < MAX_ELEMENTS
        ? merge(of(false, false, List.of(hashOf(element))))
        : of(false, true, elements);
  }

  UndoNotes merge(UndoNotes other) {
    return equals(other)
        ? this
        : of(
            isReplaced || other.isReplaced,
            isOverflown || other.isOverflown,
            Stream.concat(elements.stream(), other.elements.stream()).distinct().sorted().toList());
  }

  private static int hashOf(byte[] element) {
    return Math.floorMod(Murmur3.hash32(element), HASHES);
  }
}
