package dev.rondo.storage.entry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.tree.Edit;
import dev.rondo.storage.tree.ElementRun;
import dev.rondo.storage.tree.Page;
import dev.rondo.storage.tree.PageTree;
import dev.rondo.storage.tree.Summary;
import dev.rondo.storage.version.Dot;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Merging in ranges gives what merging whole entries gives. */
class RangeDifferenceTest {
  private static final RangeLimits TINY = new RangeLimits(0, 3, 8, 300, 0);
  private static final Entry ABSENT = StoredRow.ABSENT.entry();

  private long time;
  private long sentBytes;
  private int largestAnswer;

  private Entry edited(Entry before, long actor, DataType type, ElementEdits edits) {
    time++;
    Dot dot = new Dot(actor, time, time);
    Elements elements =
        before.elementsOf(type) instanceof MapElements map
            ? map.edit(edits, dot)
            : MapElements.of(edits, dot);
    return new Entry(type, before.version().advance(actor, time), Entry.NO_EXPIRY, 0, elements)
        .fitting(4);
  }

  private static byte[] key(int number) {
    return ByteCursor.allocate(Integer.BYTES).putInt(number).array();
  }

  private static ElementEdits putting(int from, int to) {
    ElementEdits edits = new ElementEdits();
    IntStream.range(from, to).forEach(i -> edits.put(key(i), new byte[100]));
    return edits;
  }

  private Entry randomWrite(Entry before, long actor, Random random) {
    if (random.nextInt(15) == 0) {
      time++;
      Elements elements =
          random.nextBoolean()
              ? Elements.NONE
              : SingleElement.of(new Dot(actor, time, time), new byte[5000]);
      return new Entry(
          DataType.STRING, before.version().advance(actor, time), Entry.NO_EXPIRY, 0, elements);
    }
    ElementEdits edits = new ElementEdits();
    boolean removes = random.nextInt(3) == 0;
    int from = random.nextInt(100);
    for (int i = random.nextInt(60); i >= 0; i--) {
      if (removes) {
        edits.remove(key(from + i));
      } else {
        edits.put(key(from + i), new byte[Scores.BYTES]);
      }
    }
    DataType[] types = DataType.values();
    return edited(
        before,
        actor,
        random.nextInt(8) == 0 ? types[random.nextInt(types.length)] : before.type(),
        edits);
  }

  private List<ElementRange> sent(List<ElementRange> ranges) {
    byte[] bytes = ElementRange.encode(ranges);
    sentBytes += bytes.length;
    largestAnswer = Math.max(largestAnswer, bytes.length);
    return ElementRange.decode(bytes);
  }

  private RangeDifference compare(Entry mine, Entry theirs, RangeLimits limits, boolean flushes) {
    Entry offered =
        limits.isLarge(theirs) ? OfferCodec.decodeRowOrOffer(OfferCodec.encode(theirs)) : theirs;
    RangeDifference difference = new RangeDifference(mine, offered, limits);
    while (!difference.isComplete()) {
      if (offered.isLoaded()) {
        difference.compareLocally();
      } else {
        difference.accept(
            sent(
                new RangeReader((TreeElements) theirs.elements(), limits)
                    .answer(sent(difference.ask()))));
      }
      if (flushes) {
        difference.flush(tree -> tree);
      }
    }
    return difference;
  }

  private static byte[] bytes(@Nullable Entry entry) {
    return StoredRowCodec.encode(StoredRow.of(Objects.requireNonNull(entry).inMemory()));
  }

  @Test
  void equalsTheMergeOfWholeEntriesInRandomHistories() {
    Random random = new Random(1);
    Entry[] copies = {ABSENT, ABSENT, ABSENT};
    int conflicts = 0;
    for (int step = 0; step < Effort.of(1_500, 4000); step++) {
      int at = random.nextInt(copies.length);
      Entry mine = copies[at];
      Entry theirs = copies[random.nextInt(copies.length)];
      if (mine.version().covers(theirs.version())) {
        copies[at] = randomWrite(mine, at + 1, random);
        continue;
      }
      copies[at] = mine.merge(theirs).fitting(4);
      if (RangeDifference.isNeeded(mine, theirs)) {
        Entry merged = compare(mine, theirs, TINY, random.nextBoolean()).result();
        assertThat(bytes(merged)).as("step %d", step).isEqualTo(bytes(copies[at]));
        conflicts += merged.elements() instanceof ConflictingElements ? 1 : 0;
      }
    }
    assertThat(conflicts).isGreaterThan(20);
  }

  @ParameterizedTest
  @EnumSource(names = {"LIST", "HASH"})
  void sendsLittleMoreThanTheDifferenceInBoundedSteps(DataType type) {
    Entry old = edited(ABSENT, 1, type, putting(0, 20_000));
    Entry next = edited(old, 2, type, putting(20_000, 20_002).remove(key(7)));
    assertThat(bytes(compare(old, next, RangeLimits.DEFAULT, false).result()))
        .isEqualTo(bytes(next));
    assertThat(sentBytes).isLessThan(6000);
    assertThat(bytes(compare(ABSENT, next, RangeLimits.DEFAULT, true).result()))
        .isEqualTo(bytes(next));
    assertThat(largestAnswer).isLessThan(RangeLimits.DEFAULT.stepBytes());
  }

  @Test
  void fitsAChangedCopyOnlyIfTheOtherHasNotSeenTheChange() {
    Entry old = edited(ABSENT, 1, DataType.LIST, putting(0, 10));
    Entry pushed = edited(old, 1, DataType.LIST, putting(10, 11));
    Entry popped = edited(pushed, 1, DataType.LIST, putting(3, 4).remove(key(10)));
    Entry concurrent = edited(old, 2, DataType.LIST, putting(3, 5));
    RangeDifference difference = compare(old, popped, TINY, false);
    assertThat(difference.applyTo(pushed, difference.result())).isNull();
    assertThat(bytes(difference.applyTo(old, difference.result()))).isEqualTo(bytes(popped));
    assertThat(bytes(difference.applyTo(concurrent, difference.result())))
        .isEqualTo(bytes(concurrent.merge(popped)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2000, 1 << 20})
  void copiedSortedSetHasAllRanks(int memoryBytes) {
    Random random = new Random(RandomSeed.get(memoryBytes));
    ElementEdits edits = new ElementEdits();
    IntStream.range(0, 500).forEach(i -> edits.put(key(i), Scores.encode(random.nextInt(100))));
    Entry original = edited(ABSENT, 1, DataType.SORTED_SET, edits);

    Entry copy =
        compare(ABSENT, original, new RangeLimits(0, 3, 8, 300, memoryBytes), true).result();

    assertThat(bytes(copy)).isEqualTo(bytes(original));
    MapElements.Ranked expected = ((MapElements) original.elements()).ranked();
    MapElements.Ranked ranked = ((MapElements) copy.elements()).ranked();
    for (int rank = 0; rank < 500; rank++) {
      assertThat(ranked.key(rank)).isEqualTo(expected.key(rank));
    }
  }

  @Test
  void treeOfAnEarlierFormatHasTheSameDigest() {
    PageTree tree =
        ((TreeElements) edited(ABSENT, 1, DataType.LIST, putting(0, 4)).elements()).tree();
    Page leaf = new Page.Leaf(tree.range(0, 4, Long.MAX_VALUE));
    byte[] root = HexFormat.of().parseHex("00" + "0000000000000001" + "0404010000a003");
    PageTree earlier =
        PageTree.decodeRoot(ByteCursor.wrap(root), _ -> leaf, new ElementMeasure(DataType.LIST));
    assertThat(earlier.summary().digest()).isEqualTo(Summary.NO_DIGEST);
    assertThat(earlier.summary(0, 4)).isEqualTo(tree.summary());
    assertThat(tree.summary().digest()).isEqualTo(0x392200CC235C990DL);
  }

  @Test
  void bytesOfAnOffer() {
    assertThat(
            HexFormat.of()
                .formatHex(OfferCodec.encode(edited(ABSENT, 7, DataType.LIST, putting(0, 4)))))
        .isEqualTo("82" + "030200" + "00" + "8008" + "01000000000000000701" + "0000000000000001");
  }

  @Test
  void bytesOfRanges() {
    byte[] middle = {5};
    byte[] bytes =
        ElementRange.encode(
            List.of(
                new ElementRange(new byte[0], middle, 9, null),
                new ElementRange(
                    middle,
                    new byte[0],
                    0,
                    ElementRun.EMPTY.edit(List.of(Edit.of(middle, new byte[] {6}))))));
    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo("0102" + "000105" + "000000000000000009" + "010500" + "0101" + "01050106");
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> ElementRange.decode(cut)).isInstanceOf(StoreException.class);
    }
  }
}
