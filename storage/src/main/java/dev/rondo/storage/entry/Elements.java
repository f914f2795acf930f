package dev.rondo.storage.entry;

/**
 * The contents of an entry, as a map from element keys to dotted values. Every type is such a map,
 * and one rule merges all of them. How the map is stored depends on the implementation, so that
 * large collections need not fit in one row.
 */
public sealed interface Elements
    permits SingleElement, MapElements, ConflictingElements, UnloadedElements {
  /** No elements: what a tombstone holds. */
  Elements NONE = SingleElement.NOTHING;

  /** Whether there is no element, so that the entry is a tombstone. */
  boolean isEmpty();

  /** The latest hybrid time among the dots, 0 when empty: decides between conflicting types. */
  long latestHybridTime();

  /** The approximate memory in bytes. */
  long weightBytes();

  /** As {@link #weightBytes}, without pages that can be read from the disk again. */
  long memoryBytes();

  /** The id of the tree that has these elements; 0 for none. */
  long collection();

  /**
   * Merges these elements with those of another replica. A value stays if both sides have it, or if
   * the side without it has not seen its dot. So elements that one side removed stay removed, and
   * elements that it has never seen are added.
   *
   * @param context the writes that this side has seen
   * @param other the other side's elements: of the same kind, or {@link #NONE}
   * @param otherContext the writes that the other side has seen
   */
  Elements merge(CausalContext context, Elements other, CausalContext otherContext);
}
