package dev.rondo.cluster.undo;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.ListPositions;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Divides the elements of a flushed value into the parts that are written at once. The same value
 * always gives the same elements, so a further undo continues an interrupted one.
 */
final class FlushedParts {
  /** A smaller value is one part, so clients never see only some of it. */
  private static final long WHOLE_BYTES = 1 << 20;

  private static final long PART_BYTES = 256 << 10;
  private static final int PART_ELEMENTS = 2000;

  private final @Nullable MapElements elements;

  /** Concurrent pushes share a position, so such a list gets new positions. */
  private final boolean renumbers;

  private int next;
  private byte[] position = ListPositions.first();

  FlushedParts(Entry saved) {
    this.elements = saved.shownElements() instanceof MapElements all ? all : null;
    this.renumbers = saved.type() == DataType.LIST && elements != null && elements.hasSiblings();
  }

  boolean hasNext() {
    return elements != null && next < elements.size();
  }

  /** The next keys and values; none for a plain string. May wait for the disk. */
  List<Map.Entry<byte[], byte[]>> next() {
    List<Map.Entry<byte[], byte[]>> part = new ArrayList<>();
    MapElements all = elements;
    if (all == null) {
      return part;
    }
    boolean isWhole = all.weightBytes() <= WHOLE_BYTES;
    long bytes = 0;
    while (hasNext() && (isWhole || (bytes < PART_BYTES && part.size() < PART_ELEMENTS))) {
      byte[] key = all.key(next);
      byte[] value = all.value(next);
      if (renumbers) {
        addItems(all.element(next), part);
      } else {
        part.add(Map.entry(key, value));
      }
      bytes += key.length + value.length;
      next++;
    }
    return part;
  }

  /** Each sibling is an item, the earliest first. */
  private void addItems(SingleElement element, List<Map.Entry<byte[], byte[]>> part) {
    for (int i = element.siblings() - 1; i >= 0; i--) {
      part.add(Map.entry(position, element.value(i)));
      position = ListPositions.after(position);
    }
  }
}
