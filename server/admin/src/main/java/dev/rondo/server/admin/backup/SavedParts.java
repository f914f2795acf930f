package dev.rondo.server.admin.backup;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.ElementSplitter;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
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
  private final ElementSplitter splitter;

  public SavedParts(Entry saved) {
    this.saved = saved;
    this.splitter = new ElementSplitter(saved, /* alwaysRenumbers= */ true);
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
    boolean isHash = saved.type() == DataType.HASH;
    splitter
        .next(
            PART_BYTES,
            PART_ELEMENTS,
            value -> !isHash || HashFields.expireAtMillis(value) >= nowMillis)
        .forEach(element -> part.put(element.getKey(), element.getValue()));
    Dot dot = new Dot(1, 1, saved.latestHybridTime());
    return part.isEmpty()
        ? null
        : new Entry(
            saved.type(),
            RowVersion.EMPTY.advance(1, 1),
            UNFINISHED,
            dot.hybridTime(),
            MapElements.of(part, dot));
  }
}
