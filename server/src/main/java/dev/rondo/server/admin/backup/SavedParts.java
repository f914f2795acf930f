package dev.rondo.server.admin.backup;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.ListPositions;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.VectorClock;
import org.jspecify.annotations.Nullable;

/**
 * Divides a large value of a backup into parts that are restored one after another. Until the last
 * one has arrived, the key has the expiry {@link #UNFINISHED}. By that a later restore recognizes
 * an interrupted one, and does not take its key for a newer value.
 */
public final class SavedParts {
  /** In the year 10000. */
  public static final long UNFINISHED = 253_402_300_812_345L;

  private static final long MAX_WHOLE_BYTES = 4 << 20;
  private static final long PART_BYTES = 512 << 10;
  private static final int PART_ELEMENTS = 1000;

  private final Entry saved;
  private final MapElements elements;
  private int next;
  private byte[] listPosition = ListPositions.first();

  public SavedParts(Entry saved) {
    this.saved = saved;
    this.elements = (MapElements) saved.shownElements();
  }

  /**
   * Whether an entry is restored in parts. A whole row would lose the concurrent pushes to a list.
   */
  public static boolean isFor(Entry entry) {
    return entry.shownElements() instanceof MapElements all
        && (all.weightBytes() > MAX_WHOLE_BYTES
            || (entry.type() == DataType.LIST && all.hasSiblings()));
  }

  /**
   * The next elements, without expired fields, and with the time of the whole value; null at the
   * end.
   */
  public @Nullable Entry next(long nowMillis) {
    ElementEdits part = new ElementEdits();
    for (long bytes = 0;
        next < elements.size() && bytes < PART_BYTES && part.size() < PART_ELEMENTS;
        next++) {
      byte[] key = elements.key(next);
      byte[] value = elements.value(next);
      if (saved.type() == DataType.LIST) {
        bytes += addItems(elements.element(next), part);
      } else if (saved.type() != DataType.HASH || HashFields.expireAtMillis(value) >= nowMillis) {
        part.put(key, value);
        bytes += key.length + value.length;
      }
    }
    Dot dot = new Dot(1, 1, saved.latestHybridTime());
    return part.isEmpty()
        ? null
        : new Entry(
            saved.type(),
            VectorClock.EMPTY.advance(1, 1),
            UNFINISHED,
            dot.hybridTime(),
            MapElements.of(part, dot));
  }

  /** Each sibling is an item, the earliest first. Returns their bytes. */
  private long addItems(SingleElement element, ElementEdits part) {
    long bytes = 0;
    for (int i = element.siblings() - 1; i >= 0; i--) {
      part.put(listPosition, element.value(i));
      bytes += listPosition.length + element.value(i).length;
      listPosition = ListPositions.after(listPosition);
    }
    return bytes;
  }
}
