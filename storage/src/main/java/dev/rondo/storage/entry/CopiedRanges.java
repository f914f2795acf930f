package dev.rondo.storage.entry;

import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.tree.PageTree;
import dev.rondo.storage.version.Dot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Turns the ranges of a collection into those of its copy under another key, in which one write has
 * made all elements. The digests of the copy are not known, so its ranges are always listed.
 * Thread-safe.
 */
public final class CopiedRanges {

  /** So many numbers before the dot must be unused: siblings get them. */
  public static final int RESERVED_DOTS = 1024;

  private final DataType type;
  private final Dot dot;

  /**
   * When a string in parts was written whole. Every reader begins with the element that says so.
   */
  private volatile long wholeTime;

  public CopiedRanges(DataType type, Dot dot) {
    this.type = type;
    this.dot = dot;
  }

  /** What the original is asked for, if the copy is asked for these ranges. */
  public static List<ElementRange> ofOriginal(List<ElementRange> asked) {
    return asked.stream()
        .map(range -> new ElementRange(range.from(), range.to(), 0, null))
        .toList();
  }

  /** The answer of the copy, if this is the answer of the original. */
  public List<ElementRange> ofCopy(List<ElementRange> answer) {
    return answer.stream().map(this::copy).toList();
  }

  private ElementRange copy(ElementRange range) {
    List<PageTree.Element> elements = range.elements();
    if (elements == null) {
      // any digest that the reader does not have makes it ask again
      return new ElementRange(range.from(), range.to(), SplitMix.mix(dot.counter()) | 1, null);
    }
    List<PageTree.Element> copies = new ArrayList<>(elements.size());
    for (PageTree.Element stored : elements) {
      SingleElement element = StoredElement.decode(stored.value());
      if (type == DataType.STRING && stored.key().length == 0) {
        wholeTime = element.latestHybridTime();
      }
      if (element.latestHybridTime() >= wholeTime) {
        copies.add(new PageTree.Element(stored.key(), StoredElement.encode(copy(element))));
      }
    }
    return new ElementRange(range.from(), range.to(), 0, copies);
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
