package dev.rondo.storage.entry;

import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.tree.Edit;
import dev.rondo.storage.tree.ElementRun;
import dev.rondo.storage.version.Dot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns the ranges of a collection into those of its copy under another key, in which one write has
 * made all elements. The digests of the clone are not known, so its ranges are always listed.
 * Thread-safe.
 */
public final class ClonedRanges {

  /** How many numbers before the dot must be unused: siblings get them. */
  public static final int RESERVED_DOTS = 1024;

  private final DataType type;
  private final Dot dot;

  /**
   * When a string in parts was written whole. Every reader begins with the element that says so.
   */
  private volatile long wholeTime;

  public ClonedRanges(DataType type, Dot dot) {
    this.type = type;
    this.dot = dot;
  }

  /** What the original is asked for, if the clone is asked for these ranges. */
  public static List<ElementRange> ofOriginal(List<ElementRange> asked) {
    return asked.stream()
        .map(range -> new ElementRange(range.from(), range.to(), 0, null))
        .toList();
  }

  /** The answer of the clone, if this is the answer of the original. */
  public List<ElementRange> ofCopy(List<ElementRange> answer) {
    return answer.stream().map(this::copy).toList();
  }

  private ElementRange copy(ElementRange range) {
    ElementRun elements = range.elements();
    if (elements == null) {
      // any digest that the reader does not have makes it ask again
      return new ElementRange(range.from(), range.to(), SplitMix.mix(dot.counter()) | 1, null);
    }
    ElementRun copies = type == DataType.STRING ? null : overwriteDots(elements);
    return new ElementRange(range.from(), range.to(), 0, copies == null ? copy(elements) : copies);
  }

  /** The usual, quick case; null if an element has siblings, or a dot of another length. */
  private @Nullable ElementRun overwriteDots(ElementRun elements) {
    byte[] head = StoredElement.head(dot);
    byte[] bytes = elements.bytes().clone();
    for (int i = 0; i < elements.size(); i++) {
      int position = elements.valueStart(i);
      if (StoredElement.sizeOfHead(bytes, position) != head.length) {
        return null;
      }
      System.arraycopy(head, 0, bytes, position, head.length);
    }
    return elements.withBytes(bytes);
  }

  private ElementRun copy(ElementRun elements) {
    List<Edit> copies = new ArrayList<>(elements.size());
    for (int i = 0; i < elements.size(); i++) {
      byte[] key = elements.key(i);
      SingleElement element = StoredElement.decode(elements.value(i));
      if (type == DataType.STRING && key.length == 0) {
        wholeTime = element.latestHybridTime();
      }
      if (element.latestHybridTime() >= wholeTime) {
        copies.add(StoredElement.edit(key, copy(element)));
      }
    }
    return ElementRun.EMPTY.edit(copies);
  }

  /** Clients see all siblings of lists and streams, and only the latest one of other types. */
  private SingleElement copy(SingleElement element) {
    if (element.siblings() == 1 || (type != DataType.LIST && type != DataType.STREAM)) {
      return SingleElement.of(dot, element.value(0));
    }
    Dot[] dots = new Dot[element.siblings()];
    byte[][] values = new byte[dots.length][];
    Arrays.setAll(dots, i -> new Dot(dot.actor(), dot.counter() - i, dot.hybridTime() - i));
    Arrays.setAll(values, element::value);
    return SingleElement.ofOrdered(dots, values, dots.length);
  }
}
