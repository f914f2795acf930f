package dev.rondo.storage.entry;

import dev.rondo.storage.tree.ElementRun;
import dev.rondo.storage.tree.PageTree;
import java.util.ArrayList;
import java.util.List;

/** Describes ranges of one copy of a collection to the {@link RangeDifference} of another. */
public final class RangeReader {
  /** Dividing a smaller range would save less than its digests take. */
  private static final int MIN_DIVIDED_BYTES = 2048;

  /**
   * How many elements count as one if their range is empty in the other copy, and so needs no
   * comparison.
   */
  private static final int NEW_PER_COMPARED = 4;

  private final PageTree tree;
  private final RangeLimits limits;

  public RangeReader(TreeElements elements, RangeLimits limits) {
    this.tree = elements.tree();
    this.limits = limits;
  }

  /**
   * Describes ranges in more detail, as far as one step allows; the rest keeps its size.
   *
   * @param asked with the digests of the other copy
   * @return ranges that cover exactly the same keys
   */
  public List<ElementRange> answer(List<ElementRange> asked) {
    Step step = new Step();
    asked.forEach(step::answer);
    return step.ranges;
  }

  /** The digest of a range. */
  ElementRange digest(byte[] from, byte[] to) {
    return new ElementRange(from, to, tree.summary(start(from), end(to)).digest(), null);
  }

  /** The place of the first element of a range. */
  int start(byte[] from) {
    int place = tree.indexOf(from);
    return place < 0 ? -place - 1 : place;
  }

  /** The place after the last element of a range. */
  int end(byte[] to) {
    return to.length == 0 ? tree.size() : start(to);
  }

  private final class Step {
    private final List<ElementRange> ranges = new ArrayList<>();
    private int count;
    private long bytes;

    private boolean isFull() {
      return count >= limits.stepElements() || bytes >= limits.stepBytes();
    }

    void answer(ElementRange asked) {
      int start = start(asked.from());
      int end = end(asked.to());
      if (isFull()) {
        addDigest(asked.from(), asked.to());
      } else if (asked.digest() == 0 || isSmall(start, end)) {
        list(asked, start, end);
      } else {
        divide(asked, start, end);
      }
    }

    private boolean isSmall(int start, int end) {
      return end - start <= 1
          || (end - start <= limits.fanout()
              && tree.summary(start, end).bytes() < MIN_DIVIDED_BYTES);
    }

    private void list(ElementRange asked, int start, int end) {
      int perCounted = asked.digest() == 0 ? NEW_PER_COMPARED : 1;
      int most = Math.min(end - start, perCounted * (limits.stepElements() - count));
      ElementRun elements = tree.range(start, start + most, limits.stepBytes() - bytes);
      count += (elements.size() + perCounted - 1) / perCounted;
      bytes += elements.sizeBytes();
      int next = start + elements.size();
      byte[] to = next < end ? tree.keyAt(next) : asked.to();
      ranges.add(new ElementRange(asked.from(), to, 0, elements));
      if (next < end) {
        addDigest(to, asked.to());
      }
    }

    private void divide(ElementRange asked, int start, int end) {
      int parts = Math.min(limits.fanout(), end - start);
      byte[] from = asked.from();
      for (long part = 1; part < parts; part++) {
        byte[] to = tree.keyAt(start + (int) ((end - start) * part / parts));
        addDigest(from, to);
        from = to;
      }
      addDigest(from, asked.to());
    }

    private void addDigest(byte[] from, byte[] to) {
      ElementRange range = digest(from, to);
      ranges.add(range);
      count++;
      bytes += range.sizeBytes();
    }
  }
}
