package dev.rondo.server.command.lists;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.TypeChecks;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.ListPositions;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.WorkMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The items of a list for reading, and their changes as edits of elements.
 *
 * <p>An item is a value at a position ({@link ListPositions}). Two nodes may have written values to
 * one position at the same time. Then each of these siblings is an item, in the order of the writes
 * (by hybrid time, actor and counter), which is the same on all nodes. A change of one of them
 * gives all of them separate positions, so that none is lost.
 */
public final class ListItems {
  /** The empty list, which represents a missing key. */
  public static final ListItems EMPTY = new ListItems(null, new int[0]);

  /**
   * Repeated inserts between items make positions longer. If one would exceed this length, all
   * items get new positions.
   */
  private static final int MAX_POSITION_BYTES = 64;

  private final @Nullable MapElements elements;

  /** The items that share their element with the item before them, ascending; usually none. */
  private final int[] sharing;

  private ListItems(@Nullable MapElements elements, int[] sharing) {
    this.elements = elements;
    this.sharing = sharing;
  }

  /**
   * The items of an entry; none for no entry.
   *
   * @throws CommandException WRONGTYPE when it holds something else
   */
  public static ListItems of(@Nullable Entry entry) {
    MapElements elements = TypeChecks.collectionOrNull(entry, DataType.LIST);
    if (elements == null) {
      return EMPTY;
    }
    return new ListItems(elements, elements.hasSiblings() ? sharingItems(elements) : EMPTY.sharing);
  }

  private static int[] sharingItems(MapElements elements) {
    int[] items = new int[elements.dottedValues() - elements.size()];
    int found = 0;
    for (int place : elements.withSiblings()) {
      for (int i = elements.element(place).siblings(); i > 1; i--) {
        items[found] = place + found + 1;
        found++;
      }
    }
    return items;
  }

  /** How many items there are. */
  public int size() {
    return elements == null ? 0 : elements.dottedValues();
  }

  public boolean isEmpty() {
    return size() == 0;
  }

  /** An item's value; must not be changed. */
  public byte[] get(int item) {
    if (sharing.length == 0) {
      return elements().value(item);
    }
    SingleElement element = elements().element(placeOf(item));
    // Siblings are kept with the latest first, and shown with the earliest first.
    return element.value(element.siblings() - 1 - (item - firstItemOf(item)));
  }

  /** Edits that make another list of the same items. */
  public ElementEdits copying() {
    if (elements != null) {
      elements.requireFitsMemory();
    }
    return EMPTY.pushing(items(0, size()), false);
  }

  /** Edits that create a list of the items in {@code [from, to)}. */
  ElementEdits copying(int from, int to) {
    if (sharing.length > 0) {
      return EMPTY.pushing(items(from, to), false);
    }
    ElementEdits edits = new ElementEdits();
    for (int item = from; item < to; item++) {
      edits.put(elements().key(item), WorkMemory.rewritten(elements().value(item)));
    }
    return edits;
  }

  private List<byte[]> items(int from, int to) {
    return IntStream.range(from, to).mapToObj(item -> WorkMemory.kept(get(item))).toList();
  }

  /** Edits that put values before the first item, or after the last one, one after the other. */
  public ElementEdits pushing(List<byte[]> values, boolean left) {
    ElementEdits edits = new ElementEdits();
    byte[] end = elements == null ? null : elements.key(left ? 0 : elements.size() - 1);
    for (byte[] value : values) {
      if (end == null) {
        end = ListPositions.first();
      } else {
        end = left ? ListPositions.before(end) : ListPositions.after(end);
      }
      edits.put(end, value);
    }
    return edits;
  }

  /** Edits that remove items. */
  public ElementEdits removing(BitSet items) {
    ElementEdits edits = new ElementEdits();
    for (int item = items.nextSetBit(0); item >= 0; item = items.nextSetBit(endOf(item))) {
      removeOfElement(item, items::get, edits);
    }
    return edits;
  }

  /** Edits that remove the items in {@code [from, to)}. */
  public ElementEdits removing(int from, int to) {
    return removingWhere(i -> i >= from && i < to, from, to, new ElementEdits());
  }

  /** Edits that remove all items outside {@code [from, to)}. */
  ElementEdits keeping(int from, int to) {
    IntPredicate removed = i -> i < from || i >= to;
    ElementEdits edits = removingWhere(removed, 0, from, new ElementEdits());
    return removingWhere(removed, to, size(), edits);
  }

  private ElementEdits removingWhere(IntPredicate removed, int from, int to, ElementEdits edits) {
    for (int item = from; item < to; item = endOf(item)) {
      removeOfElement(item, removed, edits);
    }
    return edits;
  }

  /** Removes an item and others that share its element. */
  private void removeOfElement(int item, IntPredicate removed, ElementEdits edits) {
    List<byte[]> left = new ArrayList<>();
    for (int i = firstItemOf(item); i < endOf(item); i++) {
      if (!removed.test(i)) {
        left.add(get(i));
      }
    }
    putInPlace(placeOf(item), left, edits);
  }

  /** Edits that give an item another value. */
  ElementEdits setting(int item, byte[] value) {
    List<byte[]> siblings = siblings(item);
    siblings.set(item - firstItemOf(item), value);
    ElementEdits edits = new ElementEdits();
    putInPlace(placeOf(item), siblings, edits);
    return edits;
  }

  /**
   * Edits that put a value between two items, or at an end.
   *
   * @param before the index to insert at; the list's size to append
   */
  ElementEdits inserting(int before, byte[] value) {
    if (before == 0 || before == size()) {
      return pushing(List.of(value), before == 0);
    }
    ElementEdits edits = new ElementEdits();
    int place = placeOf(before);
    if (placeOf(before - 1) == place) {
      List<byte[]> siblings = siblings(before);
      siblings.add(before - firstItemOf(before), value);
      putInPlace(place, siblings, edits);
      return edits;
    }
    byte[] position = ListPositions.between(elements().key(place - 1), elements().key(place));
    return position.length > MAX_POSITION_BYTES
        ? withNewPositions(before, value)
        : edits.put(position, value);
  }

  /**
   * Replaces an element: the first value takes its position, the rest go before the next element.
   */
  private void putInPlace(int place, List<byte[]> values, ElementEdits edits) {
    byte[] position = elements().key(place);
    if (values.isEmpty()) {
      edits.remove(position);
      return;
    }
    boolean isLast = place + 1 == elements().size();
    byte[] end = isLast ? ListPositions.after(position) : elements().key(place + 1);
    for (int i = 0; i < values.size(); i++) {
      if (i > 0) {
        position = ListPositions.between(position, end);
      }
      edits.put(position, values.get(i));
    }
  }

  private ElementEdits withNewPositions(int before, byte[] value) {
    ElementEdits edits = new ElementEdits();
    for (int place = 0; place < elements().size(); place++) {
      edits.remove(elements().key(place));
    }
    // Start at the current head, so that items pushed concurrently stay at their end.
    byte[] position = ListPositions.after(ListPositions.before(elements().key(0)));
    for (int item = 0; item < size(); item++) {
      if (item == before) {
        edits.put(position, value);
        position = ListPositions.after(position);
      }
      edits.put(position, WorkMemory.rewritten(get(item)));
      position = ListPositions.after(position);
    }
    return edits;
  }

  /** The values of an item's element, in the order of the items. */
  private List<byte[]> siblings(int item) {
    List<byte[]> values = new ArrayList<>();
    for (int i = firstItemOf(item); i < endOf(item); i++) {
      values.add(get(i));
    }
    return values;
  }

  private int placeOf(int item) {
    int index = Arrays.binarySearch(sharing, item);
    return item - (index >= 0 ? index + 1 : -index - 1);
  }

  /** The index of the first item in the same element as this item. */
  private int firstItemOf(int item) {
    int first = item;
    while (Arrays.binarySearch(sharing, first) >= 0) {
      first--;
    }
    return first;
  }

  /** The index after the last item in the same element as this item. */
  private int endOf(int item) {
    int end = item + 1;
    while (Arrays.binarySearch(sharing, end) >= 0) {
      end++;
    }
    return end;
  }

  private MapElements elements() {
    if (elements == null) {
      throw new IndexOutOfBoundsException("an empty list has no items");
    }
    return elements;
  }
}
