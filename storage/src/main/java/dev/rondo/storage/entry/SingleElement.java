package dev.rondo.storage.entry;

import dev.rondo.storage.version.CausalHistory;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.Subtotal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One element: a dotted value, or several siblings after concurrent writes. A string consists of
 * one element; a collection has one for each element key. Siblings are in the order of their hybrid
 * times, the latest first; ordinary reads return that one.
 */
public final class SingleElement implements Elements {
  static final Comparator<Dot> LATEST_FIRST =
      Comparator.comparingLong(Dot::hybridTime)
          .thenComparingLong(Dot::actor)
          .thenComparingLong(Dot::counter)
          .reversed();

  /** What an element takes in memory, and each of its values besides its bytes. */
  static final long BYTES = 32;

  static final long SIBLING_BYTES = 56;

  /** No value: a missing element of a collection. */
  static final SingleElement NOTHING = new SingleElement(new Dot(0, 0, 0), new byte[0], 0, null);

  // The latest sibling is stored inline. Nearly every element has no other, and each further object
  // costs a cache miss when it is read and time in the collector.
  private final long actor;
  private final long counter;
  private final long hybridTime;
  private final byte[] value;

  /** Where the value begins in that array; 0 unless the array is borrowed. */
  private final int valueOffset;

  private final int valueLength;
  private final int siblings;
  private final @Nullable SingleElement earlier;

  private SingleElement(Dot dot, byte[] value, int siblings, @Nullable SingleElement earlier) {
    this(dot, value, 0, value.length, siblings, earlier);
  }

  private SingleElement(
      Dot dot,
      byte[] value,
      int offset,
      int length,
      int siblings,
      @Nullable SingleElement earlier) {
    this.actor = dot.actor();
    this.counter = dot.counter();
    this.hybridTime = dot.hybridTime();
    this.value = value;
    this.valueOffset = offset;
    this.valueLength = length;
    this.siblings = siblings;
    this.earlier = earlier;
  }

  /** One value, written by one write. The array is owned by the element from now on. */
  public static SingleElement of(Dot dot, byte[] value) {
    return new SingleElement(dot, value, 1, null);
  }

  /**
   * One value that stays in a part of an array, not at its beginning; see {@link Entry#isBorrowed}.
   */
  static SingleElement borrowing(Dot dot, byte[] array, int offset, int length) {
    return new SingleElement(dot, array, offset, length, 1, null);
  }

  boolean isBorrowed() {
    return valueOffset != 0;
  }

  /** This element with an array of its own. */
  SingleElement owned() {
    return isBorrowed() ? of(dot(0), value(0)) : this;
  }

  /** The first {@code count} siblings of two arrays, which have the latest one first. */
  static SingleElement ofOrdered(Dot[] dots, byte[][] values, int count) {
    SingleElement element = null;
    for (int i = count - 1; i >= 0; i--) {
      element = new SingleElement(dots[i], values[i], count - i, element);
    }
    return element == null ? NOTHING : element;
  }

  /** Siblings in any order; the arrays are owned by the element from now on. */
  static SingleElement ofSiblings(List<Dot> dots, List<byte[]> values) {
    if (dots.size() == 1) {
      return of(dots.getFirst(), values.getFirst());
    }
    List<Integer> order = new ArrayList<>(dots.size());
    for (int i = 0; i < dots.size(); i++) {
      order.add(i);
    }
    order.sort(Comparator.comparing(dots::get, LATEST_FIRST));
    Dot[] sortedDots = new Dot[order.size()];
    byte[][] sortedValues = new byte[order.size()][];
    for (int i = 0; i < sortedDots.length; i++) {
      sortedDots[i] = dots.get(order.get(i));
      sortedValues[i] = values.get(order.get(i));
    }
    return ofOrdered(sortedDots, sortedValues, sortedDots.length);
  }

  /** How many siblings there are; 1 unless writes were concurrent, 0 for a tombstone. */
  public int siblings() {
    return siblings;
  }

  /** The write that made the i-th sibling. */
  public Dot dot(int i) {
    SingleElement sibling = sibling(i);
    return new Dot(sibling.actor, sibling.counter, sibling.hybridTime);
  }

  /** The bytes of the i-th sibling; must not be changed. */
  public byte[] value(int i) {
    byte[] array = sibling(i).value;
    return isBorrowed() ? Arrays.copyOfRange(array, valueOffset, valueOffset + valueLength) : array;
  }

  /** An array with the latest value, which is never copied for this; must not be changed. */
  public byte[] array() {
    return value;
  }

  /** Where the latest value begins in the {@link #array}. */
  public int offset() {
    return valueOffset;
  }

  /** How many bytes the latest value has. */
  public int length() {
    return valueLength;
  }

  /** Whether the visible value is the total of a counter, and the only other sibling its parts. */
  public boolean isCounter() {
    return earlier != null && earlier.actor == Subtotal.TALLY_ACTOR;
  }

  /** The element as clients see its siblings: a counter has only its total. */
  public SingleElement withoutTally() {
    return isCounter() ? of(dot(0), value(0)) : this;
  }

  /** The element without its latest sibling; null if it has no other. */
  @Nullable SingleElement earlier() {
    return earlier;
  }

  private SingleElement sibling(int i) {
    return i == 0 && siblings > 0 ? this : earlier(i);
  }

  private SingleElement earlier(int i) {
    SingleElement sibling = this;
    for (int left = Objects.checkIndex(i, siblings); left > 0; left--) {
      sibling = Objects.requireNonNull(sibling.earlier);
    }
    return sibling;
  }

  @Override
  public boolean isEmpty() {
    return siblings == 0;
  }

  @Override
  public long latestHybridTime() {
    return hybridTime;
  }

  @Override
  public long weightBytes() {
    long bytes = BYTES + siblings * SIBLING_BYTES + valueLength;
    for (SingleElement each = earlier; each != null; each = each.earlier) {
      bytes += each.valueLength;
    }
    return bytes;
  }

  @Override
  public long memoryBytes() {
    return weightBytes();
  }

  @Override
  public long collection() {
    return 0;
  }

  @Override
  public Elements merge(CausalContext context, Elements other, CausalContext otherContext) {
    if (other instanceof MapElements parts) {
      return isEmpty()
          ? parts.merge(otherContext, this, context)
          : StringParts.divided(this).merge(context, parts, otherContext);
    }
    return mergeOne(context, (SingleElement) other, otherContext);
  }

  /** As {@link #merge}, of one element of a collection. */
  SingleElement mergeOne(CausalContext context, SingleElement theirs, CausalContext otherContext) {
    if (isCounter() || theirs.isCounter()) {
      return Tally.merge(this, context, theirs, otherContext);
    }
    List<Dot> keptDots = new ArrayList<>(siblings + theirs.siblings);
    List<byte[]> keptValues = new ArrayList<>(siblings + theirs.siblings);
    for (int i = 0; i < siblings; i++) {
      if (stays(dot(i), context, theirs, otherContext)) {
        keptDots.add(dot(i));
        keptValues.add(value(i));
      }
    }
    for (int i = 0; i < theirs.siblings; i++) {
      if (!has(theirs.dot(i)) && stays(theirs.dot(i), otherContext, this, context)) {
        keptDots.add(theirs.dot(i));
        keptValues.add(theirs.value(i));
      }
    }
    if (!keptDots.isEmpty()) {
      return ofSiblings(keptDots, keptValues);
    } else if (isEmpty() || theirs.isEmpty() || !(isLeased() || theirs.isLeased())) {
      return NOTHING;
    }
    SingleElement kept = outbidding(context.version(), theirs, otherContext.version());
    return kept.isEmpty() || context.voids(kept.dot(0)) || otherContext.voids(kept.dot(0))
        ? NOTHING
        : kept;
  }

  private static boolean stays(
      Dot dot, CausalContext own, SingleElement opposite, CausalContext other) {
    return !own.voids(dot) && !other.voids(dot) && (opposite.has(dot) || !other.removes(dot, own));
  }

  /**
   * The value that stays if each version covers the other's (rule 10). A ballot also covers failed
   * writes that it has not seen, so that need not show a deletion.
   */
  private SingleElement outbidding(
      RowVersion version, SingleElement theirs, RowVersion otherVersion) {
    if (!version.isRegional() && !otherVersion.isRegional()) {
      boolean isBehind = version.isBehind(otherVersion);
      return isBehind == otherVersion.isBehind(version) ? NOTHING : isBehind ? theirs : this;
    }
    if (!maySkip(version, theirs) && !maySkip(otherVersion, this)) {
      return NOTHING;
    }
    boolean isLater =
        hybridTime == theirs.hybridTime ? actor > theirs.actor : hybridTime > theirs.hybridTime;
    SingleElement later = isLater ? this : theirs;
    int order =
        Long.compare(
            version.clock().counterOf(later.actor), otherVersion.clock().counterOf(later.actor));
    return order == 0 ? later : order > 0 ? this : theirs;
  }

  /** Whether a version may cover a value without having seen it. Only a history rules that out. */
  private static boolean maySkip(RowVersion version, SingleElement value) {
    CausalHistory history = version.generations().history();
    return history == null
        || IntStream.range(0, value.siblings).mapToObj(value::dot).anyMatch(history::skips);
  }

  private boolean isLeased() {
    return LeaseActors.isLease(actor);
  }

  /** Whether both have the values of the same writes. */
  boolean hasDotsOf(SingleElement other) {
    for (int i = 0; i < siblings; i++) {
      if (!other.has(dot(i))) {
        return false;
      }
    }
    return siblings == other.siblings;
  }

  private boolean has(Dot dot) {
    for (int i = 0; i < siblings; i++) {
      Dot mine = dot(i);
      if (mine.actor() == dot.actor() && mine.counter() == dot.counter()) {
        return true;
      }
    }
    return false;
  }
}
