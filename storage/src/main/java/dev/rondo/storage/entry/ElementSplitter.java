package dev.rondo.storage.entry;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Divides a collection into parts that are restored one after another. The same collection always
 * gives the same elements, so a further attempt can continue an interrupted one.
 */
public final class ElementSplitter {
  private final MapElements elements;
  private final boolean renumbers;
  private int next;
  private byte[] position = ListPositions.first();

  /**
   * @param saved a plain string has no elements
   * @param alwaysRenumbers whether a list gets new positions even if no concurrent pushes share one
   */
  public ElementSplitter(Entry saved, boolean alwaysRenumbers) {
    this.elements = saved.shownElements() instanceof MapElements all ? all : ArrayElements.EMPTY;
    this.renumbers = saved.type() == DataType.LIST && (alwaysRenumbers || elements.hasSiblings());
  }

  public boolean hasNext() {
    return next < elements.size();
  }

  /**
   * Returns the next keys and values, up to the element that reaches a limit; none at the end. May
   * wait for the disk.
   */
  public List<Map.Entry<byte[], byte[]>> next(
      long maxBytes, int maxElements, Predicate<byte[]> keepsValue) {
    List<Map.Entry<byte[], byte[]>> part = new ArrayList<>();
    for (long bytes = 0; hasNext() && bytes < maxBytes && part.size() < maxElements; next++) {
      for (Map.Entry<byte[], byte[]> item : itemsAt(next)) {
        if (keepsValue.test(item.getValue())) {
          part.add(item);
          bytes += (long) item.getKey().length + item.getValue().length;
        }
      }
    }
    return part;
  }

  /** In a renumbered list each sibling is an item, the earliest first. */
  private List<Map.Entry<byte[], byte[]>> itemsAt(int index) {
    if (!renumbers) {
      return List.of(Map.entry(elements.key(index), elements.value(index)));
    }
    SingleElement element = elements.element(index);
    List<Map.Entry<byte[], byte[]>> items = new ArrayList<>(element.siblings());
    for (int i = element.siblings() - 1; i >= 0; i--) {
      items.add(Map.entry(position, element.value(i)));
      position = ListPositions.after(position);
    }
    return Collections.unmodifiableList(items);
  }
}
